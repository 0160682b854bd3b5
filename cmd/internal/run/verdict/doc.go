// Package verdict asks the checks and the signs of the types before and after the changes of a run, and tells
// what has become worse. Worse means that it passed before the run's first change, and fails now.
//
// Take a manifest with check:site and service#web, and a run that breaks the configuration of that service:
//
//  1. Before the first change, [Judge.Begin] asks the check and reads the sign of the service. Both pass.
//  2. Before a late removal, [Judge.FindObjection] asks again. The check is worse, so the removal waits.
//  3. At the end, [Judge.Ask] returns both answers. It has kept asking for the patience of the check, or until
//     the service has failed for good.
//  4. The supervisor undoes the run, and [Judge.AskAgain] tells whether that has helped.
//  5. [Judge.Encode] saves for the next run that the check has passed.
//
// The judge decides nothing: package supervisor turns its answers into an undo.
package verdict
