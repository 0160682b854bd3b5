// Package prune tracks the objects that settle created, finds those that the manifest no longer declares, and decides which
// of these orphans must be kept. It changes nothing on the host: package schedule calls [Review] and orders the removals,
// and package walk runs them. Start in records.go.
//
// # Terms
//
//   - An ownership record, or record, is the journal entry for an object that settle created (model.Creation).
//   - A trace is the effect that a resource reports on an object, such as "created" (model.Trace).
//   - A claim says that a resource owns, provides or needs an object (model.Claim).
//   - A leftover is an orphan, and a [Stay] is the reason to keep it.
//   - A found object existed before settle managed it.
//   - A piece is a line or block in a file. A tree is a recursively copied directory.
//   - A purge deletes the undeclared entries of a directory with `purge: true`.
//
// # An example
//
// A manifest with `prune: true` declares user#ann and two files that ann owns, file#notes and file#report. In the first
// apply, a [Ledger] writes a record for each object before the object is created.
//
// Then user#ann and file#notes are deleted from the manifest. In the next run, [Review] finds no owner for two records.
// Each becomes a [Leftover] and is tested against the rules in stay.go:
//
//   - No rule matches the notes, so the file is removed and its record dropped.
//   - findNeed matches ann. The account is kept, with the reason "file#report still needs it".
//
// With --only, findVeto would keep both objects, and a purge would skip the notes too.
//
// # Where to look
//
//	stay.go                         all rules that keep an orphan, in order
//	  settings.go                   a fact, variable or environment variable changed
//	  projects.go                   another project has the same name
//	  accident.go                   a warning, or an emptied file
//	  needs.go                      something else needs the object
//	  types.go                      its type cannot remove it
//	review.go, adopted.go           finding orphans and updating records
//	owners.go, claims.go            claims of this manifest and of others
//	jobs.go                         checkouts of other CI jobs
//	purge.go, keep.go               what a purge skips; keep: true
//	own.go, found.go                own: true; found objects
//	access.go                       access, which ends even without pruning
//	auto.go                         lines, blocks and jobs, which go even without pruning
//	noted.go                        which orphans an earlier apply has reported
//	ledger.go, traces.go            writing records during an apply
//	history.go, stopped.go          failures in earlier applies
//	paths.go                        paths that are equal through symlinks or case
package prune
