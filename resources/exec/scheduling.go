package exec

import "github.com/settle-cm/settle/model"

// The loader and the engine implement these properties, because they concern several resources.
var (
	closesProperty = model.Property{
		Name: "closes", Kind: model.Refs, Meaning: "the command that this one cleans up after, also after a failure or a signal",
		More: `The named command, the opener, runs only if something that depends on it may have work. ` +
			`Once it has started, this command runs after those resources, whatever happens. If settle is killed, the next apply runs it.

This command also follows a failed opener, so it has to succeed if nothing is open. Both commands count as undo: skip. ` +
			`The checks run before the opener and after this command.

The opener runs after the other dependencies of its steps, and is skipped if a dependency of this command has failed. ` +
			`Dependencies through a fact or through generates also put a resource inside the pair. If a step has failed, the dependents of this command are skipped. ` +
			`Nested pairs close in reverse order. Selecting the opener selects this command too, in spite of --skip-tags. ` +
			`Selecting only this command runs nothing else, and its guards still apply.

With for_each, give both commands the same items, because an opener without a closer is an ordinary command. All items open before the first step. ` +
			`To handle one item at a time, put the opener, the step and the closer into a role, and leave parallel at 1.

A step fails if its inputs change after settle has decided not to open the pair: let it require the command that writes them. ` +
			`A step with unchanged: true runs although a shared guard has skipped the opener. A step without a guard opens the pair past a shared ` +
			`unless or creates if its inputs have no recorded success or its creates is unfinished, unless it has ignore_failure or unchanged: true.

A plan runs the guards of the steps, although it has not run the opener. A fact inside the pair opens it in every apply; if the fact does not need the opener, let it require this command.

An owed cleanup survives a rename of either command. settle check reports it as run:cleanup, and settle undo does not run it. ` +
			`It fails while a step of the killed run is still running. The guards of a role instance run only before an owed cleanup, and not again after it. ` +
			`After a lost state, on_missing_state: refresh runs every closer.

This command also runs after a second signal or a lost ssh connection, and does not wait for a reboot inside its pair. ` +
			`A pruned resource is removed without opening its previous pair, unless a step subscribed to it or replaces it.`,
		Example: "exec#maintenance-on",
	}
	pruneProperty = model.Property{
		Name: "prune", Kind: model.Bool,
		Meaning: "for a loop over files(): true moves the outputs of a deleted source to the backup, and false keeps them",
		More: `It covers the files under generates that still have their content from the last success. ` +
			`true also holds for later loops over these outputs, unless they have prune: false.

Without prune, settle refuses a run that would read such an output through a wildcard, a directory or a loop. ` +
			`The key prune of the manifest has no effect on outputs.

An output that was edited, or comes from a failed attempt, stays even with true, and such a run is refused: delete the output, or keep it with settle forget ID. ` +
			`These stay too: a path that a declared resource manages, generates or names, an empty directory, a symlinked directory with its files, ` +
			`and a file that only matches a pattern under generates if the source's name has a wildcard character, as in [id].ts.

If a new item of the loop fails or is skipped, as after a rename, settle puts the outputs back until the next run. ` +
			`If checkouts share a state, only the first checkout that lacks the source prunes or refuses. ` +
			`If an item of a later loop requires the departed item, the manifest is invalid until the output is gone.

A source that a filter newly excludes counts as deleted. If the loop's for_each or name uses a variable or a fact, or its file is included with vars, ` +
			`only a deleted file under the item's inputs counts.`,
		Example: "true",
	}
	onRequestProperty = model.Property{
		Name: "on_request", Kind: model.Bool, Default: "false", Meaning: "run only if settle task or --only names it, or another such command that requires it",
		More: `Tags and role instances never select it. It cannot subscribe, and only other such commands can require it.

Its before on an ordinary resource only sets the order, for a run that selects both. If it fails there, that resource is skipped. ` +
			`Its before on another command on request acts like require: requesting the later command runs both.

Under resources, a pattern in require and inputs that match its generates set the order, but do not request it.

A fact without generate can require it. Only commands on request can use that fact, and requesting one runs this command first.`,
		Example: "true",
	}
)
