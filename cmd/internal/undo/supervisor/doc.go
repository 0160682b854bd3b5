// Package supervisor verifies a run's changes with health checks, and rolls the run back after a regression: a check that
// passed before the run and fails now. It also enforces holds. A hold blocks later runs from reapplying a rolled-back
// change. Package protect creates one Supervisor per run; start reading at [Supervisor.VerifyAndUndo].
//
// For example, an edit of file#conf breaks the health check check:site:
//
//  1. [Supervisor.Start] resumes any interrupted rollback, opens the run's undo record, and loads the holds.
//  2. Package walk calls [Supervisor.BeforeChange] before the file is written. check:site is run, and passes.
//  3. After the last change, [Supervisor.VerifyAndUndo] reruns check:site, which now fails. Package undo restores the file
//     and saves a hold, and the checks run once more for the report.
//  4. In the next run, Start finds that the release of file#conf is the same, so [Supervisor.Hold] makes the run skip it.
//  5. Once the manifest is fixed, the release differs. The hold ends, and VerifyAndUndo deletes it.
//
// Where to look:
//
//	Which failures roll back which resources?                 verdict.go
//	What if the rollback itself causes a regression?          followups.go
//	What does a hold skip, and when is it deleted?            hold.go (one hold), holds.go (all), ../review.go
//	Which holds does --again end?                             again.go, sticky.go
//	Which services does an apply start during a hold?         stopped.go
//	When do health checks delay a removal or a reboot?        objection.go
//	How is a lockout rolled back in stages?                   lockout.go
//
// Package verdict runs the health checks. All decisions about logins are delegated to [lockout.Policy].
package supervisor
