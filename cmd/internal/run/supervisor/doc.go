// Package supervisor is the part of a run that records its changes, gives the verdict, and undoes a run that has
// made the machine worse. It also keeps a run from repeating what was undone.
//
// Take a manifest with check:site, and an edit that breaks file#conf:
//
//  1. [Supervisor.Start] continues an undo that was killed, opens the record of this run, and looks for a hold.
//  2. The walk calls [Supervisor.BeforeChange] before the file is written. The judge finds that check:site passes.
//  3. After the last pass, [Supervisor.JudgeAndUndo] asks again. check:site is worse, so the verdict is an order for
//     an undo. Package undo brings the file back and saves a hold, and the checks are asked once more for the report.
//  4. In the next run, Start plans file#conf. It would make the same change, so [Supervisor.Hold] has the walk skip it.
//  5. After a correction the plan shows another change. The hold is lifted, and JudgeAndUndo deletes it.
//
// The answers to these questions are in one file each:
//
//	Which answers cause an undo, and of which resources?     verdict.go
//	What follows an undo that has made something worse?      followups.go
//	What does a hold skip, and when is it deleted?           hold.go, and holds.go for all together; ../undo/lift.go says when it is lifted
//	Which services does an apply start during a hold?        stopped.go
//	When does a removal or a reboot wait for the checks?     objection.go
//	How does a lock-out go back, layer by layer?             lockout.go
//
// Package verdict asks the checks. All that concerns logins is asked of one [lockout.Policy].
package supervisor
