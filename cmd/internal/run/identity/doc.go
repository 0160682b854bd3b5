// Package identity guards against applying the wrong manifest, the wrong host's configuration or an outdated git commit to
// a machine.
//
// A [Run] describes the current run, and a [Visit] is what the host stored about earlier runs. Start reading at
// [Run.Admit], which evaluates the table in rules.go; the pages state.md and ssh.md document the same rules. The package
// does no I/O: package run supplies the input and stores the result. settle status and the ssh server side also read the
// Visit.
//
// The consequences for pruning are in prune/projects.go.
package identity
