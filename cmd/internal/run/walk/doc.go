// Package walk has the engine walk a schedule, and takes the steps before and after each node acts. A node is a
// declared resource, the removal of an object that has left the manifest, the closing of an account, or a purge.
// Package prune has found what has left, and package schedule has given each removal its place. The walk decides
// what only the machine and the results so far can tell.
//
// # An example
//
// A manifest replaces service#apache by service#nginx, and drops file#motd. The schedule has the nodes service#nginx,
// then the removals of apache and of motd. Each node has a turn (steps.go).
//
//  1. service#nginx is due. It may need the port of apache, so the walk asks the removal of apache ahead of its turn
//     (probe.go), records the unit in the journal, and stops it (handover.go). Then nginx starts.
//  2. The removal of apache has its turn. No rule of stay.go keeps the unit or makes the removal wait, so the type
//     removes the unit, and its record is dropped (removal.go).
//  3. The removal of motd has its turn. Its type finds that someone has edited the file, so a rule of stay.go keeps
//     it. Finish lists the file as left behind, with that reason (finish.go).
//
// If nginx fails instead, the walk starts apache again at once. The removal of apache then waits by the rule
// findFailedResource, and Finish lists the unit as waiting for service#nginx. A plan takes the same way, and never acts.
//
// # Where to look
//
//	What happens in a walk, and in the turn of a node?               walk.go, steps.go
//	Why does an object stay, or its removal wait?                    stay.go
//	  Which failure or guard counts for that?                        failures.go
//	  What is in use?                                                use.go
//	  What counts for max under prune?                               limit.go
//	When is the account of a leaver closed, and when not?            accounts.go
//	How does a removal check and act?                                removal.go
//	When does a removed object come back in the same run?            putback.go
//	When is a departing daemon stopped for its successor?            handover.go
//	When does a purge act before its turn, for a failed check?       early.go
//	When is the manifest walked a second time?                       again.go, overtakers.go
//	What is asked after the last change?                             look.go, review.go
//	How is a resource asked out of its turn?                         probe.go
//	What does a plan leave open, and what does a saved plan allow?   unsure.go, savedplan.go
//	What do the supervisor and the record for an undo learn?         supervisor.go
//	How do results reach the report?                                 results.go, merge.go, finish.go
//
// The tests are tables of situations. Those with facts and several passes need a whole run, and are in testdata/script.
//
// New work before or after a resource acts is a line in act or work of steps.go.
package walk
