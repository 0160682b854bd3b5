package pkg

import "github.com/settle-cm/settle/model"

// example has the uses that most people come for.
const example = `- nginx: {}
- tools: {package: [git, curl, jq]}
- postgresql-15: {ensure: 15.*, hold: true}
- telnet: {ensure: purged}`

const more = `settle looks at the package database itself, in a plan too: no guard is needed. It runs dpkg-query (with dnf: rpm) once for all packages. Where something is due, it also runs apt-cache and apt-get -s (dnf repoquery and dnf --assumeno), which change nothing: so plan -v lists every package that apply will install, upgrade or remove.

A package that is as declared is left alone. To upgrade it whenever there is a newer version, write ensure: latest. To keep it at a version, write that version, and hold: true, so that apt upgrade leaves it alone too. Packages that need each other in one version go in one list: package: [nginx=1.22.1-9, nginx-common=1.22.1-9].

Resources that follow each other, have no edge between them and agree in their options are installed in one transaction; when that fails, they run one by one. Each has its own result and subscribers. Packages wait for the repositories of the manifest, except those that a repository requires. A declared package is marked as manually installed, which refreshes no subscriber.

A transaction may install or remove a package that another resource declares. That resource then counts as changed, and refreshes its subscribers. A resource that was as declared before stays unchanged, also when its package is upgraded as a dependency.

A package also waits for a repository that is declared below it, so a resource between the two runs before the installation unless it requires the package. A plan says "may run" for such a resource and its subscribers if a guard stops it, if it purges, or if it declares something absent. Once the package has changed, settle returns to those resources:

A resource that has failed gets a second try, and its dependents wait for that try. If a guard skips the try, the failure stands. There is no second try with fail_fast, ignore_failure or parallel, or while the package waits for a fact.

A resource that had nothing to do is checked again at the end of the run. If it now has work, a second pass starts there. That pass repeats each command whose guard lets it run, but no refresh that a guard has stopped. There is no second pass after a failure, or if a declared fact has to be read again.

Apply again if settle has left out the try or the pass. A second apply may also be needed if a directory with purge notifies a service, or if a restart fails on a file that has yet to be removed.`

var properties = []model.Property{
	{
		Name: "package", Kind: model.Lines, Default: "the name", Meaning: "the package or packages; a list is one transaction",
		More: `Write the names that the package manager uses, with apt also NAME:ARCH, with dnf NAME.ARCH. An item of a list can be NAME=VERSION. With apt, NAME/SUITE takes a package from a suite such as bookworm-backports, and upgrades a lower version to it. With dnf, @ID is a group. Patterns are errors.

A virtual package with several providers is an error that lists them. The state records that a version came from SUITE; without state, settle upgrades the package whenever the suite has a newer version.

dnf group list shows the ids of groups (dnf 4: with --ids). settle keeps a group whose removal would take a declared package with it: ensure: absent fails, and pruning skips it. Environment groups and module streams are not supported.`,
		Example: "[git, curl, jq]",
	},
	{
		Name: "ensure", Kind: model.Line, Default: "present", Meaning: "present, latest, absent, purged (also removes configuration files), or a version",
		More: `present installs the version that the package manager chooses where the package is missing, and leaves any other version alone. latest upgrades to the version that an upgrade of the system would take, with its pins, priorities and phasing; it never downgrades. absent removes; purged removes configuration files as well, which only apt can. With dnf, latest does not switch to a package of another name that obsoletes this package, so declare the new name.

A version is the whole version as the package manager writes it (1.22.1-9), or a pattern: 1.22.* takes the package manager's choice if that fits, else the newest version that does, and is satisfied by any installed version that fits. With dnf the epoch and the release may be left out (1.22.1). It is for one package: in a list write NAME=VERSION. Packages that need each other in one version go up and down together: package: [nginx=1.22.1-9, nginx-common=1.22.1-9].`,
		Example: "1.22.1-9",
	},
	{
		Name: "source", Kind: model.Line, Purpose: model.ForContent, Meaning: "a .deb or .rpm file to install: a path, or a URL with checksum",
		More: `The file decides the name and the version; package, if it is set, must be that name. Dependencies come from the repositories. With downgrade: false, a newer version that is installed stays.

A plan downloads nothing. settle remembers which package a URL held, so it downloads again only to install it. Without state, it downloads the file in every run.`,
		Example: "files/agent_3.1_amd64.deb",
	},
	{
		Name: "checksum", Kind: model.Line, Meaning: "of the file at the URL in source: sha256:HEX or sha512:HEX",
		Example: "sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
	},
	{
		Name: "repositories", Kind: model.Lines, Meaning: "dnf only: the ids of disabled repositories to enable for this resource",
		More:    `The packages and their dependencies may come from there, as with dnf --enablerepo. The repositories stay disabled for other resources, and for upgrades of the system.`,
		Example: "[crb]",
	},
	{
		Name: "environment", Kind: model.Environment, Meaning: "variables for the package manager and the scripts of the packages",
		More:    `They get no other variable of settle's own environment than those for a proxy.`,
		Example: `{ACCEPT_EULA: "Y"}`,
	},
	{
		Name: "downgrade", Kind: model.Bool, Default: "true with a version or a source", Meaning: "whether settle may install an older version than the installed one",
		Example: "false",
	},
	{
		Name: "removals", Kind: model.Bool, Default: "false", Meaning: "whether the transaction may remove packages that are not named here",
		More:    `By default, a transaction that would remove other packages is an error that names them, in plan and in apply. It may always remove a package that the manifest declares absent.`,
		Example: "true",
	},
	{
		Name: "recommends", Kind: model.Bool, Default: "as the system is configured", Meaning: "whether recommended packages are installed too",
		Example: "false",
	},
	{
		Name: "hold", Kind: model.Bool, Default: "unchanged", Meaning: "whether other upgrades of the system leave the packages alone (apt-mark hold, dnf versionlock)",
		More:    `Without this property, settle does not change a package that someone has held. If it would have to, the resource fails.`,
		Example: "true",
	},
	{
		Name: "conffiles", Kind: model.Choice, Choices: []string{"keep", "new"}, Default: "keep", Meaning: "for a configuration file that was changed on this machine: keep it, or install the new one of the package",
		More:    `With keep, settle puts the file of the package beside it (.dpkg-dist) and warns. With dnf the package itself decides, so new is an error.`,
		Example: "new",
	},
	{
		Name: "update", Kind: model.Line, Default: "auto", Meaning: "when settle updates the package index: auto (when it cannot be trusted for what is due), never, or a duration (also when it is older than that)",
		More:    `auto updates the index when it lacks a package or version, when the sources have changed since the last successful update, when a download finds a package gone, and for latest when it is older than a day. Each cause leads to one update in a run. A duration such as 1h replaces that day, and counts for every package that is due. A package that is present causes no update. If another program's apt-get update has failed, the index may still count as fresh, unless settle ran the last successful update.`,
		Example: "1d",
	},
	{
		Name: "lock_timeout", Kind: model.Duration, Default: "5m", Meaning: "how long to wait while another package manager runs",
		Example: "15m",
	},
	{
		Name: "provider", Kind: model.Choice, Choices: []string{"apt", "dnf"}, Default: "detected automatically", Meaning: "the package manager",
		More:    `With dnf, a plan needs root to see which packages are marked as manually installed, and with dnf 4 also to list dependencies. If dnf is interrupted and the machine then reboots, settle cannot detect the unfinished installation: run dnf reinstall.`,
		Example: "apt",
	},
}
