// Package probe tests whether an admin can log in from an address and become root. It runs the system's own programs, and
// sends no packet outside the network namespaces that it creates. Package resources calls it for the manifest's `access`
// section. Start at [Test].
//
// For admin ana and address 203.0.113.10, the steps are:
//
//  1. Check that sshd listens and starts at boot (daemon.go). Each listening address and port is a "door".
//  2. Find the interface and local address that the client would reach (route.go).
//  3. Simulate the client and that interface in two network namespaces, the "wire" (wire.go). Load a copy of the firewall
//     there, and connect to the port (firewall.go).
//  4. Offer ana's public key to a temporary sshd -i, which requests a signature if it accepts the key (sshd.go, visit.go).
//     That sshd uses the host's network, so it can reach a directory service.
//  5. Check that sudo lets ana run a shell (sudo.go).
//
// [FindOpenings] tests the opposite: that other accounts (others.go) and other addresses (openings.go) are refused.
//
// A namespace ends with its thread, and sshd with its connection, so killing settle leaves nothing to clean up.
package probe
