// Package undo records the objects that a run changes as they were, and has the engine bring them back.
//
// Take a run that changes file#conf, refreshes service#web for it, changes file#schema, and runs
// exec#migrate, which subscribes to the schema and has no undo:
//
//  1. Before each resource acts, the [Recorder] adds a step to the [Record] of the run. The step has an item for each
//     object that it changes, with a description of that object as it is. The record also gets the edges of the resource.
//  2. A check fails, and the supervisor gives an [Order] for the whole run.
//  3. [Run] chooses the items that return. exec#migrate cannot be undone, so it pins the schema, and both stay. The
//     configuration is chosen, and its return brings the refresh of service#web along.
//  4. Each chosen item becomes a resource whose Spec comes from the [model.Reverser] of its kind. The engine walks these.
//  5. The records of creation go back with their objects, and a [Hold] is saved for file#conf.
//  6. The next apply plans file#conf. While that would make the same change, the hold lasts, and the apply skips the file.
//
// The answers to these questions are in one file each:
//
//	What does an undo take back, and why does an object stay?  choose.go
//	What does the login policy get, and what does it say?      logins.go
//	Who gets in again after an undo?                           reentries.go
//	What does a change that cannot be undone pin?              pins.go
//	In which order do objects return, and what is refreshed?   sequence.go
//	What does a hold have?                                     hold.go
//	When does a hold end?                                      lift.go
//	What does a hold store about the manifest?                 digests.go
//	What counts as an edit?                                    edits.go
//	Which run does settle undo take next?                      next.go
//	What does an undo hide, without the secrets of its run?    secrets.go
//	Which records go when the disk is nearly full?             space.go
//	What does the format settle.undo/v1 have?                  entry.go
package undo
