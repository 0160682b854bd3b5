// Package undo takes snapshots of the objects that a run changes, and restores them in a rollback. Package protect takes the
// snapshots. The packages supervisor and rollback (`settle undo`) start rollbacks. Start reading at [Recorder.BeginStep] and
// [Run].
//
// Terms:
//   - A [Record] is the undo log of a run. It has a step for each resource that made a change, and an item for each
//     snapshot.
//   - An [Order] is a rollback request.
//   - An irreversible change "pins" its dependencies and dependents, which blocks their rollback.
//   - A [Hold] blocks later runs from reapplying a rolled-back change.
//   - A [Release] is a held resource with its dependencies and their git-tracked files.
//
// For example, a run changes file#conf and refreshes service#web. It also changes file#schema, which triggers exec#migrate,
// a command without `undo`:
//
//  1. Before each change, the [Recorder] adds a step to the record, with the snapshots and the resource's dependencies.
//  2. A health check fails, and the supervisor requests a rollback of the whole run.
//  3. [Run] chooses the items to restore. exec#migrate is irreversible and pins file#schema, so both are kept. file#conf is
//     chosen, which also refreshes service#web.
//  4. A [model.Reverser] turns each chosen item into a resource, and the engine applies these resources.
//  5. The restored objects get their previous ownership records, and a hold is saved for file#conf.
//  6. Later applies skip file#conf for as long as its release is the same.
//
// Where to look:
//
//	What is rolled back, and why is an object kept?       choose.go
//	What does the login policy decide?                    logins.go
//	Whose access does a rollback restore?                 reentries.go
//	What does an irreversible change pin?                 pins.go
//	In which order are objects restored and refreshed?    sequence.go
//	What does a hold contain?                             hold.go
//	When does a hold end?                                 review.go, release_review.go
//	What if a failure had stopped a part of the run?      supervisor/incomplete.go
//	What is a release?                                    release.go, neighbours.go
//	What does a plan show about held resources?           findings.go
//	What if one hold has several deployments?             split.go
//	Which release is held although its hold has ended?    rolled_back.go
//	What if a command ran several times in one record?    executions.go
//	Which run does `settle undo` roll back next?          next.go, skipping.go
//	How are secrets hidden in a later rollback?           secrets.go
//	What does a state in CI not contain?                  private.go
//	How long is a file with `backup: false` kept?         transient.go
//	Which records are deleted when the disk is full?      space.go
//	What is the file format of a record?                  entry.go
package undo
