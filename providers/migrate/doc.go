// Package migrate converts what earlier releases of settle have stored to the current formats. The reader of a file passes
// its bytes through a function of this package, and decodes only the current format. The functions do no IO, because a plan
// writes nothing, and they return current data unchanged after a cheap test.
//
//	stored data                            releases      conversion
//	ids of commands with URL credentials   before 0.12   IDs, ReportTexts
//	the file `inputs`, version 1           before 0.12   Inputs
//	the file `hold` with a single hold     before 0.12   Holds
//	a Choria server's configuration        0.1           ChoriaConfig
//	outputs that a killed run moved away   0.10, 0.11    package aside, which moves files and so runs only in an apply
//
// A test of this package fails if other code names a release by its number. For a new format, add a file and a row here. Store
// a formula number with a new digest, so that the next list does not grow.
//
// # Digests
//
// A digest cannot be converted. To compare it, settle has to hash the current manifest or files by the old formula, so each old
// formula stays beside the current formula.
//
//	digest                                            releases     code
//	the source of a download, without its query       0.1, 0.11    download.IsOtherSource
//	a file's goal in a hold, without `same_parents`   0.7          file.goalHasParents
//	the manifest, with `login: false` as default      up to 0.11   manifests/digests.go
//	a resource, without merged `environment`          up to 0.11   model.ResourceDigests.MergedDefaults, exec.inputState.migrate
//	a check, without the mode of its shell            up to 0.12   model.StorableCheck.FormWithoutMode
//	a command line, with undeclared tokens            up to 0.12   model.Display.Compared
//	the values of an owed refresh                     0.12         model.OwedRefresh.FindSubscriberSum
//	a directory under `inputs`, with all its files    up to 0.12   inputs.list.differsOnlyByUncounted
//	hidden inputs, by formula 1                       0.12         exec.fileFormula, inputs.Found.KnownSum
//	the inputs in a saved plan, without linked files  0.12         model/engine/opener.go
//	a variable with a URL, by formula 1               0.12         exec.urlFormula
//
// # Missing data
//
// An old file may lack a fact altogether, so there is nothing to convert. Its reader treats the zero value as unknown, which a
// kill or a lost file can often cause too. These readers take the fact from the manifest or from another file:
//
//	missing fact                                      releases     code
//	the services that ran before a hold               up to 0.7    undo.Store.CompleteRunning
//	a hold's release; it may have `tracked_inputs`    up to 0.10   undo.Hold.CompleteRelease
//	the scripts of a hold's failed checks             up to 0.11   undo.Cause.withScripts
//	the files that `provision` has written            up to 0.8    provision.server.listInstalledPolicies, wasEnrolledIn
//	the path of a file's secret mark                  0.10         file.findMarkedSum, resources/file/foreign.go
//	model.Creation.Ends                               up to 0.11   prune.Records.findUnseenKeys
//	model.Creation.AutoPrune                          up to 0.12   prune.Records.isEditedAway; 0.12 set Ends on each line and block
//
// These readers work without the fact:
//
//	missing fact                                      releases     code
//	a backup's index                                  0.2          files.Saved.Attributes
//	account names and SELinux labels in that index    0.3          files.Holder.Follow
//	the list of files that were sent to a host        0.2          server.record.isGuessed, server.isApplied
//	whether a run was partial                         up to 0.4    model.RunRecord.IsWhole
//	the paths that a failed command has left          up to 0.8    model.Remains.Paths
//	their stamps; 0.12 lacks them for directories     up to 0.12   model.Remains.Stamps
//	the run that added a stored check                 up to 0.9    health.Questions.addedBy
//	digests in place of secrets in input paths        up to 0.9    providers/inputs/secret_paths.go
//	the directory of a command's outputs              up to 0.10   inputs.dirSuffix
//	the end and the checkouts of a build              up to 0.11   exec.attributeRecord
//	the files that a tree has written                 up to 0.11   file.lacksWritten
//	a lock holder's directory, group and pipes        up to 0.11   journal.Holder
//	the label `project` in a metrics file             up to 0.11   render.previousValue
//	the causes and the verb in a report               the first    model.ResourceReport.Has, ShownVerb
//
// Causes and verbs are not added to an old report, because `settle show -o json` prints it as it was stored, and because current
// reports lack them too for hooks, removals and rollbacks.
//
// # Other traces
//
//   - 0.6 to 0.11 left a pause under each previous name of a renamed manifest. journal.Store.makeRoom deletes it.
//   - Up to 0.11, `login` under `access` was false by default, and the state has that value. tested.Memory.IsEdited ignores it.
//   - 0.12 stored undo commands and checks with shell texts that the loader now refuses. shell.System.Prepare runs them in sh.
//   - Up to 0.11, identity.Visit.Edition was the manifest's `edition`. cmd/internal/run/upgrade_stop.go reads it.
package migrate
