// Package walk executes one pass of a run: it has the engine traverse a schedule, and adds the steps before and after each
// node. Package run calls [New] and [Walk.Run]; start reading there, and then in steps.go.
//
// A node is a declared resource, the removal of an orphan (an object that settle created and that is no longer declared), a
// closing (expiring a user account whose removal is delayed), or a purge (deleting a directory's undeclared entries).
// Package prune finds the orphans, and package schedule orders their removals. This package makes the decisions that depend
// on the machine and on the results so far. A guard is `creates`, `onlyif` or `unless`.
//
// # An example
//
// A manifest replaces service#apache with service#nginx, and drops file#motd. The schedule is service#nginx, then the
// removals of apache and motd.
//
//  1. service#nginx needs a change and may need apache's port. So the walk checks apache's removal early (probe.go),
//     records the unit in the journal, and stops it (handover.go). Then nginx starts.
//  2. No rule in stay.go keeps apache or delays its removal, so the unit is removed and its ownership record dropped
//     (removal.go).
//  3. Someone has edited motd, so a rule in stay.go keeps the file. Finish reports it as left behind, with that reason
//     (finish.go).
//
// If nginx fails instead, the walk restarts apache immediately. The rule findFailedResource then delays apache's removal,
// and Finish reports the unit as waiting for service#nginx. A plan runs the same code, but changes nothing.
//
// # Where to look
//
//	the pass, and the steps for a declared resource       walk.go, steps.go
//	the further steps in a pass with removals             removal_steps.go
//	why an object is kept, or its removal delayed         stay.go
//	  which failures and guards delay a removal           failures.go
//	  deleting files after a stopped command              stopped.go
//	  which objects are in use                            use.go
//	  the limit prune.max                                 limit.go
//	expiring the accounts of removed users                accounts.go
//	checking and running a removal                        removal.go
//	restoring a removed object in the same run            putback.go
//	stopping an old daemon for its successor              handover.go
//	purging early to fix a failed configuration test      early.go
//	traversing the manifest a second time                 again.go, overtakers.go
//	rechecks after the last change                        look.go, review.go
//	checking a resource out of order                      probe.go
//	"may run" in a plan; what a saved plan allows         unsure.go, savedplan.go
//	calls to the supervisor; snapshots for rollback       supervisor.go
//	results for the report                                results.go, merge.go, finish.go
//
// The tests are table-driven. Cases with facts and several passes need a whole run, and are in testdata/script.
//
// To add a step before or after a resource is applied, edit Walk.act or nodeRun.work in steps.go. For a removal,
// edit removal.act. A step that only a pass with removals needs goes into removal_steps.go.
package walk
