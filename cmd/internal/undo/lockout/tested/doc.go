// Package tested evaluates the access test, which checks that the admins in the manifest's `access` section can log in and
// become root. It runs no programs. Packages lockout, run and cli/examine call it; start in compare.go. A "row" is the
// result for one admin from one address.
//
// For example, a run removes ben from `admins` and mistypes ana in AllowUsers:
//  1. [Memory] has the previous list, so both admins are tested before and after the run.
//  2. ana passed before and fails now, so [Comparison.ListFailures] fails the run.
//  3. No listed admin can log in, so [Comparison.IsLockOut] is true, even if ben still can.
//  4. The supervisor rolls back in stages ([ListLayers]) until [Comparison.IsOpen] is true.
//  5. [Comparison.Remember] returns the state for the next run.
//
// [Outsiders] checks the opposite: whether ben, or one of his ssh keys, can still get root.
package tested
