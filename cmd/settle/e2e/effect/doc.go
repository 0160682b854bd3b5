// Package effect contains only tests. They verify that settle reports when the effective configuration of sshd, sudo or the
// firewall differs from the manifest. They run the real programs on a disposable machine.
package effect
