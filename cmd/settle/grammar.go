package main

// grammar is the command line: a field is a command. Every command and flag is in the
// reference (docs_test.go). The groups are those of help.go.
type grammar struct {
	General generalFlags `embed:"" group:"general"`

	Plan   planCommand   `cmd:"" group:"run" help:"Show what apply would do. Runs guards and changes nothing."`
	Apply  applyCommand  `cmd:"" group:"run" help:"Bring the machine into the state that a manifest declares."`
	Task   taskCommand   `cmd:"" group:"run" help:"Run commands of the manifest by their names, or list them."`
	Undo   undoCommand   `cmd:"" group:"run" help:"Roll back the last run that has changed something."`
	Run    runCommand    `cmd:"" group:"run" help:"Run one command on the hosts, over ssh."`
	Gather gatherCommand `cmd:"" group:"run" help:"Write the facts that hosts read of each other into a file of the project."`

	Status  statusCommand  `cmd:"" group:"look" help:"Show how the last apply has ended on each host."`
	Check   checkCommand   `cmd:"" group:"look" help:"Test whether everything works now on each host."`
	Access  accessCommand  `cmd:"" group:"look" help:"Test that the admins can log in and become root."`
	List    listCommand    `cmd:"" group:"look" help:"List the resources of a manifest."`
	Graph   graphCommand   `cmd:"" group:"look" help:"Print the dependency graph of a manifest."`
	History historyCommand `cmd:"" group:"look" help:"List the runs of a manifest."`
	Show    showCommand    `cmd:"" group:"look" help:"Print the report of an earlier run."`

	Owed    owedCommand    `cmd:"" group:"state" help:"List owed refreshes and unfinished resources."`
	Forget  forgetCommand  `cmd:"" group:"state" help:"Drop owed refreshes and other state of a resource."`
	Restore restoreCommand `cmd:"" group:"state" help:"Put back the files that a run has removed."`
	Pause   pauseCommand   `cmd:"" group:"state" help:"Keep apply from running until settle resume."`
	Resume  resumeCommand  `cmd:"" group:"state" help:"Resume a paused manifest."`

	Init     initCommand     `cmd:"" group:"write" help:"Create a starter settle.yaml and its schema for editors."`
	Capture  captureCommand  `cmd:"" group:"write" help:"List what was made by hand beside the manifest, and write it down."`
	Import   importCommands  `cmd:"" group:"write" help:"Convert a playbook or a role of Ansible into a project."`
	Validate validateCommand `cmd:"" group:"write" help:"Report every problem in a manifest. Runs nothing."`
	Render   renderCommand   `cmd:"" group:"write" help:"Print a manifest with all expressions evaluated."`
	Explain  explainCommand  `cmd:"" group:"write" help:"Describe a resource type or a property."`
	Secret   secretCommands  `cmd:"" group:"write" help:"Edit files of encrypted values, and change their keys."`
	Schema   schemaCommand   `cmd:"" group:"write" help:"Print the JSON Schema of manifests, for editors."`
	Type     typeCommands    `cmd:"" group:"write" help:"Add and update roles, or start and test a type of your own."`

	Helper helperCommands `cmd:"" group:"helpers" help:"Write and test helpers for the provision type."`

	Help       helpCommand       `cmd:"" group:"program" help:"List, show and search the pages of the manual."`
	Completion completionCommand `cmd:"" group:"program" help:"Print the completion script for bash, zsh or fish."`
	Man        manCommand        `cmd:"" group:"program" help:"Print the manual page."`
	Version    versionCommand    `cmd:"" group:"program" help:"Print the version."`
}
