// Package verdict runs health checks before and after a run's changes, and reports regressions. Packages supervisor and
// lockout use its [Judge]; start in verdict.go. The supervisor, not this package, decides on a rollback.
//
// A "sign" is a built-in health check, such as whether a service is up. An [Answer] is a check's result. A check is "worse"
// if it passed before the run's first change and fails now. Its "patience" is how long it is retried.
//
// For example, a manifest has check:site and service#web, and a run breaks the service's configuration:
//  1. Before the first change, [Judge.Begin] runs both checks. They pass.
//  2. Before pruning, [Judge.FindPruneBlocker] reruns them. They have regressed, so pruning is postponed.
//  3. At the end, [Judge.RunChecks] retries until the patience runs out or the service has failed permanently.
//  4. The supervisor rolls back, and [Judge.RunChecksAfterUndo] shows whether that helped.
//  5. [Judge.Encode] returns the results to store for the next run.
package verdict
