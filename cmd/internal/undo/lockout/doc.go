// Package lockout detects whether a run has locked the admins out of the host, and decides what to roll back. Package protect
// creates one [Policy] per run, package supervisor drives it, and package undo calls [RuleOnUndo]. Start in policy.go.
//
// The policy has three sources:
//   - The access test checks that the admins in the manifest's `access` section can log in and become root (package
//     tested).
//   - A run over ssh tries a real new login.
//   - Heuristics are the fallback if there is no such login and no admin has passed the access test yet (package guessed).
//
// For example, an unattended run mistypes the admin ana in AllowUsers:
//  1. [Policy.Begin] runs the access test before the first change. It passes.
//  2. [Policy.Verify] repeats it after the last change. Nobody can log in, so [Policy.IsLockOut] is true.
//  3. [Policy.ListLayerOrders] splits the rollback into stages, called layers. The sshd layer restores the file.
//  4. [Policy.EndLayer] reloads sshd. ana can log in, so the rollback stops.
//  5. [Policy.Finish] reports the results, and [Policy.Save] stores them for the next run.
//
// The other files:
//
//	access.go      when the access test runs
//	outsiders.go   the test for access that the manifest forbids
//	keys.go        the report of a run that replaces all ssh keys
//	login.go       the real login of a run over ssh
//	unread.go      configuration that sshd has not loaded yet
//	sudoers.go     notes on sudoers errors
//	orders.go      login-related options of a rollback
//	keep.go        objects that a rollback must not restore
//	reentries.go   access that `settle undo` keeps closed or restores
package lockout
