// Package tested decides what follows from the tests of the key access. It starts no program.
//
// Take the admins ana and ben, and a timer whose run drops ben from the list and mistypes ana in AllowUsers:
//
//  1. [Memory] has the former list, so the tests before and after the run have rows for both admins.
//  2. ana got in before and is refused now, so [Comparison.ListFailures] has her rows, and the run fails.
//  3. Nobody of the new list gets in, so [Comparison.IsLockOut] holds. It does not help that ben may still get in.
//  4. The supervisor takes the run back layer by layer ([ListLayers]), until [Comparison.IsOpen] holds.
//  5. [Comparison.Remember] returns the memory for the next run.
//
// [Outsiders] is the other direction: it says whether ben, or a key of his, still gets root.
package tested
