// Package identity decides whose state, whose machine and which commit a run has met, and whether the run may go on.
//
// A [Run] has what the run says of itself, and a [Visit] what the state remembers. [Run.Admit] asks the table of rules
// in rules.go, which the page identity.md repeats. The package does no IO: package run gives it the facts, and stores the result.
//
// What follows for each object that has left the manifest is the work of package prune, in projects.go.
package identity
