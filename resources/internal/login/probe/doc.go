// Package probe tests whether an admin can log in from an address and become root. It asks the system's own
// programs, and sends no packet outside of the network namespaces that it makes.
//
// Take ana, from 203.0.113.10:
//
//  1. sshd listens on 0.0.0.0:22, and starts at boot (daemon.go).
//  2. The machine answers that address through eth0, as 192.0.2.5 (route.go).
//  3. Two empty namespaces stand in for the client and for eth0 (wire.go). The second gets a copy of the
//     kernel's firewall, and a connection to port 22 passes that (firewall.go).
//  4. Over another such connection, a private sshd -i is offered ana's public key, and asks for a signature
//     (sshd.go and visit.go). That sshd runs on the machine itself, so it reaches a directory service.
//  5. sudo says that ana may run a shell (sudo.go).
//
// The other direction uses the same parts: [FindOpenings] tries the accounts that are no admins (others.go), and
// the addresses that the firewall should refuse (openings.go).
//
// A namespace lives only as long as a thread of settle, and sshd ends with its connection. So a kill leaves nothing.
package probe
