package pkg

import "github.com/settle-cm/settle/model"

// example has the uses that most people come for.
const example = `- nginx: {}
- tools: {package: [git, curl, jq]}
- postgresql-15: {ensure: 15.*, hold: true}
- telnet: {ensure: purged}`

const more = `settle looks at the package database itself, in a plan too: no creates, onlyif or unless is needed. It runs dpkg-query (with dnf: rpm) once for all packages. Where something is due, it also runs apt-cache and apt-get -s (dnf repoquery and dnf --assumeno), which change nothing: so a plan lists every package that apply will install, upgrade or remove.

A package that is as declared is left alone. To upgrade it whenever there is a newer version, write ensure: latest. To keep it at a version, write that version, and hold: true, so that apt upgrade leaves it alone too. Packages that need each other in one version go in one list: package: [nginx=1.22.1-9, nginx-common=1.22.1-9].

A transaction may install or remove a package that another resource declares. That resource then counts as changed, and refreshes its subscribers. A resource that was as declared before stays unchanged, also when its package is upgraded as a dependency.`

var properties = []model.Property{
	{
		Name: "package", Kind: model.Lines, Default: "the name", Meaning: "the package or packages; a list is one transaction",
		More:    `Write the names that the package manager uses, with apt also NAME:ARCH, with dnf NAME.ARCH. An item of a list can be NAME=VERSION. Patterns and groups are errors.`,
		Example: "[git, curl, jq]",
	},
	{
		Name: "ensure", Kind: model.Line, Default: "present", Meaning: "present, latest, absent, purged (also removes configuration files), or a version",
		More: `present installs the newest version where the package is missing, and leaves any other version alone. latest upgrades to the version that the package manager would take; it never downgrades. absent removes; purged removes configuration files as well, which only apt can.

A version is the whole version as the package manager writes it (1.22.1-9), or a pattern: 1.22.* takes the newest version that fits, and is satisfied by any installed version that fits. With dnf the epoch and the release may be left out (1.22.1). It is for one package: in a list write NAME=VERSION. Packages that need each other in one version go up and down together: package: [nginx=1.22.1-9, nginx-common=1.22.1-9].`,
		Example: "1.22.1-9",
	},
	{
		Name: "downgrade", Kind: model.Bool, Default: "true if ensure is a version", Meaning: "whether settle may install an older version than the installed one",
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
		Name: "update", Kind: model.Line, Default: "auto", Meaning: "when settle updates the package index: auto (when a package or version is missing from it), never, or a duration (when the index is older than that)",
		More:    `auto updates an index that does not have a package or version, at most once in a run. A duration such as 1d also updates an older index.`,
		Example: "1d",
	},
	{
		Name: "lock_timeout", Kind: model.Duration, Default: "5m", Meaning: "how long to wait while another package manager runs",
		Example: "15m",
	},
	{
		Name: "provider", Kind: model.Choice, Choices: []string{"apt", "dnf"}, Default: "detected automatically", Meaning: "the package manager",
		Example: "apt",
	},
}
