package main

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/cli/manpage"
	"github.com/settle-cm/settle/cmd/internal/cli/starter"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/model"
)

// exitCodes are all exit codes that settle has of its own.
var exitCodes = []manpage.Entry{
	{Name: "0", Meaning: "the machine is as declared, with or without changes"},
	{Name: "1", Meaning: "a resource failed and that was not ignored, a check failed, a difference is unmet, or a change was undone or held"},
	{Name: "2", Meaning: "with --detailed-exitcode: apply changed something, or plan found something to do"},
	{Name: "64", Meaning: "wrong usage"},
	{Name: "65", Meaning: "the manifest is invalid"},
	{Name: "66", Meaning: "the manifest cannot be read"},
	{Name: "69", Meaning: "the saved plan is out of date"},
	{Name: "70", Meaning: "a bug in settle; SETTLE_DEBUG=1 shows where"},
	{Name: "73", Meaning: "state or a report cannot be written"},
	{Name: "75", Meaning: "try again later: another apply of this manifest is running, the manifest is paused, a helper deferred its answer, or a host is unreachable"},
	{Name: "77", Meaning: "not permitted"},
	{Name: "129, 130, 131, 143", Meaning: "ended by HUP, INT, QUIT, TERM"},
}

// environmentVariables are the environment variables that settle itself reads, and
// those that it sets for the processes that it starts.
var environmentVariables = []manpage.Entry{
	{Name: "SETTLE_STATE_DIR", Meaning: "the state directory, unless --state-dir is given"},
	{Name: "SETTLE_ON_MISSING_STATE", Meaning: "what a run without state does, unless --on-missing-state or the manifest says it"},
	{Name: "XDG_STATE_HOME", Meaning: "the parent of the private directory settle-private, and of the state directory settle of users other than root; default: ~/.local/state"},
	{Name: "XDG_CACHE_HOME", Meaning: "the parent of the directory settle, where commands over ssh remember the digest of the program; default: ~/.cache"},
	{Name: "HOME", Meaning: "the home directory of the user who runs settle"},
	{Name: "SETTLE_VAR_NAME", Meaning: "the value of the manifest variable NAME, unless --var-file or --var gives one"},
	{Name: "SETTLE_IDENTITY", Meaning: "the file of the private key for encrypted values, unless --identity is given"},
	{Name: "ANSIBLE_VAULT_PASSWORD_FILE", Meaning: "a file with a password of ansible-vault, or a program that prints it"},
	{Name: "ANSIBLE_VAULT_IDENTITY_LIST", Meaning: "further such files as ID@FILE, separated by commas"},
	{Name: "EDITOR", Meaning: "the editor of settle secret edit; default: VISUAL, else vi"},
	{Name: "PAGER", Meaning: "the pager of settle help on a terminal; default: less; empty: none"},
	{Name: "LESS", Meaning: "the options of less, before which settle help puts -FRX"},
	{Name: "XDG_RUNTIME_DIR", Meaning: "where settle secret edit keeps the clear text while the editor runs; default: /dev/shm"},
	{Name: "NO_COLOR", Meaning: "not empty: no colour"},
	{Name: "CLICOLOR_FORCE", Meaning: "neither empty nor 0: colour also without a terminal"},
	{Name: "TERM", Meaning: "dumb: no colour, and no live status area"},
	{Name: "HTTPS_PROXY", Meaning: "the proxy for settle's downloads, and for the system's own programs such as apt-get; likewise HTTP_PROXY and NO_PROXY, in upper or lower case"},
	{Name: "SETTLE_STREAM", Meaning: "true or 1: print the output of commands while they run, as --stream does"},
	{Name: "CI", Meaning: "any value but false, 0 and the empty string: write the log of a CI job, and warn when a manifest with subscribers has no state, as with --ci github and gitlab"},
	{Name: "GITHUB_ACTIONS", Meaning: "true: write output for GitHub Actions, unless --ci is given; settle then reads GITHUB_RUN_ID, GITHUB_WORKSPACE, GITHUB_OUTPUT and GITHUB_STEP_SUMMARY. With any --ci, GITHUB_SERVER_URL, GITHUB_REPOSITORY and GITHUB_WORKSPACE identify the project and its checkout"},
	{Name: "GITLAB_CI", Meaning: "true: write output for GitLab, unless --ci is given. With any --ci, CI_SERVER_URL, CI_PROJECT_PATH and CI_PROJECT_DIR identify the project and its checkout"},
	{Name: "TF_BUILD", Meaning: "any value but false, 0 and the empty string: as CI, and escape the logging commands of Azure Pipelines, unless --ci is none; likewise TEAMCITY_VERSION for TeamCity"},
	{Name: "JENKINS_URL", Meaning: "any value but false, 0 and the empty string: start no command for three seconds after TERM has ended one, as on GitLab; likewise JENKINS_HOME"},
	{Name: "SETTLE_FLEET_MACHINE", Meaning: "the agent of a fleet sets it to the name of the machine, and SETTLE_FLEET_GROUPS to its groups; settle then ignores the key hosts"},
	{Name: "SETTLE_FLEET_PREVIEW", Meaning: "the agent of a fleet sets it to the temporary directory of a release that it plans, and SETTLE_FLEET_CURRENT to that directory's path in the rollout"},
	{Name: "SETTLE_AS", Meaning: "the name of this machine in the file of hosts, as --as gives it"},
	{Name: "SETTLE_TIMER", Meaning: "marks an apply as that of a timer, for cron and other schedulers"},
	{Name: "SETTLE_SSH", Meaning: "shell text that replaces the command ssh for --ssh and --hosts"},
	{Name: "SETTLE_HOST", Meaning: "settle sets it for before and after of a rollout: the name of the host"},
	{Name: "SETTLE_DIST_DIR", Meaning: "a directory with the archives or binaries of this release, for hosts of another system or architecture"},
	{Name: "SETTLE_LARGE_MANIFEST", Meaning: "not empty: a manifest may take ten times the usual time and memory to load"},
	{Name: "SETTLE_GET_MANY", Meaning: "off: settle asks the program of a type for each resource singly. compare: it asks both ways, and fails where the answers differ"},
	{Name: "SETTLE_TEST_BEAT", Meaning: "for tests: the interval of the heartbeat over ssh, from which all waits for a new login follow"},
	{Name: "SETTLE_DEBUG", Meaning: "not empty: a bug in settle (exit 70) prints its stack"},
	{Name: "GOGC", Meaning: "target of the garbage collector, as in every Go program; default: 200"},
	{Name: "SETTLE_ACTION_AS_ROOT", Meaning: "set by the GitHub action for as-root: settle then does not warn that another user owns the checkout"},
	{Name: "SETTLE_APPLY", Meaning: "set to 1 for the command of an alert while an apply runs it"},
	{Name: "SETTLE_FAILED", Meaning: "set to 1 for the undo command of an exec that has failed or was killed"},
	{Name: "SETTLE_RUN_ID", Meaning: "set for every command: the id of the run and the number of the resource, appended to a value that exists already"},
	{Name: "SETTLE_LOG_PIPE", Meaning: "set for a named command of a task: identifies its standard output, if that is a log"},
	{Name: "SETTLE_PROP_NAME", Meaning: "set for the program of a type: the property NAME. SETTLE_CHANGED names those that differ. SETTLE_WRITTEN_NAME is the path of a file as the manifest writes it"},
	{Name: "SETTLE_DROPPED_NAME", Meaning: "set for the program of a type: the items that the list NAME, which has adds: true, has lost since the last apply"},
	{Name: "SETTLE_HIDDEN_NAME", Meaning: "set for the program of a type: the keys of the map NAME whose values contain a secret"},
	{Name: "SETTLE_UPGRADE_VERSION", Meaning: "set for on_upgrade of a provision: the version to upgrade to"},
}

// knownFiles are the files and directories that settle knows by name.
var knownFiles = []manpage.Entry{
	{Name: argfiles.DefaultManifest, Meaning: "the default manifest, in the working directory"},
	{Name: starter.SchemaFile, Meaning: "the schema for editors, created by settle init"},
	{Name: "/var/lib/settle", Meaning: "the state directory of root, with one directory per manifest"},
	{Name: "~/.local/state/settle", Meaning: "the state directory of every other user"},
}

// formatColumns lays entries out in two columns of a terminal.
func formatColumns(entries []manpage.Entry) string {
	width := 0
	for _, t := range entries {
		width = max(width, len(t.Name))
	}
	var b strings.Builder
	for _, t := range entries {
		for i, line := range model.Wrap(t.Meaning, 76-width) {
			name := t.Name
			if i > 0 {
				name = ""
			}
			fmt.Fprintf(&b, "\n  %-*s  %s", width, name, line)
		}
	}
	return b.String()
}
