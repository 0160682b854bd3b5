package exec

import "github.com/settle-cm/settle/model"

// The loader and the engine implement these properties, because they concern several resources.
var (
	closesProperty = model.Property{
		Name: "closes", Kind: model.Refs, Meaning: "the command that this one cleans up after, also after a failure or a signal",
		More: `The named command, the opener, runs only if something that depends on it may have work. ` +
			`Once it has started, this command runs after those resources, whatever happens. If settle is killed, the next apply runs it.

This command also follows a failed opener, so it has to succeed if nothing is open. Both commands count as undo: skip.`,
		Example: "exec#maintenance-on",
	}
	pruneProperty = model.Property{
		Name: "prune", Kind: model.Bool,
		Meaning: "for a loop over files(): true moves the outputs of a deleted source to the backup, and false keeps them",
		More: `It covers the files under generates that still have their content from the last success. ` +
			`true also holds for later loops over these outputs, unless they have prune: false.

Without prune, settle refuses a run that would read such an output through a wildcard, a directory or a loop. ` +
			`The key prune of the manifest has no effect on outputs.`,
		Example: "true",
	}
	onRequestProperty = model.Property{
		Name: "on_request", Kind: model.Bool, Default: "false", Meaning: "run only if settle task or --only names it, or another such command that requires it",
		More: `Tags and role instances never select it. It cannot subscribe, and only other such commands can require it.

Its before on an ordinary resource only sets the order, for a run that selects both. If it fails there, that resource is skipped.`,
		Example: "true",
	}
)
