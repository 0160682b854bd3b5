// Package effect tests that settle tells when sshd, sudo or the firewall does not do what a manifest declares.
// The tests ask the real programs in a disposable machine.
package effect
