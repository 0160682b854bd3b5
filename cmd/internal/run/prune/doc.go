// Package prune keeps the records of the objects that settle has created, finds the objects that have left
// the manifest, and decides which of them stay. It changes nothing on the machine: package schedule places
// the removals, and package walk runs them.
//
// # An example
//
// A manifest with prune: true declares user#ann, file#notes and file#report. Both files belong to ann.
//
// In the first apply, the walk tells a [Ledger] what each resource is about to create. The ledger writes
// three records to the journal, each before its object exists. After the apply, [Records.EncodeHistory]
// notes that the three resources have succeeded.
//
// Then user#ann and file#notes are deleted from the manifest. In the next run, [Review] looks for a resource
// that owns the object of each record. It finds file#report. The other two records get the time at which their
// objects left, and each becomes a [Leftover]. Review asks the rules of stay.go about each leftover:
//
//   - No rule applies to the notes. The [Stay] is zero, so the schedule gets a removal for the file.
//     When the file is gone, the ledger drops its record.
//   - The rule findNeed applies to ann. The account stays, and the report says "file#report still needs it".
//
// With --only, the rule findVeto would keep both objects. They would also be in doubt, so a purge of their
// directory would spare the notes.
//
// # Where to look
//
//	Why does an object stay?                         stay.go has all rules in their order
//	  for a fact, a variable or the environment      settings.go
//	  for another project of the same name           projects.go
//	  after a warning or an emptied file             accident.go
//	  because something else needs it                needs.go
//	  because its type cannot remove it              types.go
//	What does a review take and return?              records.go
//	What about the checkouts of other CI jobs?       jobs.go
//	Has an object left, and what happens to records? review.go; adopted.go for what a program has found
//	Which claim owns or uses an object?              owners.go; claims.go has those of other manifests
//	What does a purge spare?                         purge.go; keep.go has the records of keep: true
//	What does own: true do?                          own.go
//	Which objects were in place, and have left?      found.go
//	What happens to a leaver's groups and logins?    access.go
//	When is a record written?                        ledger.go
//	Which record follows from a trace?               traces.go; creation.go has the details of a record
//	Since when has a resource failed?                history.go; stopped.go for a service that onlyif stops
//	Which paths are the same through a link?         paths.go
//	Which resources read or own what?                roles.go
package prune
