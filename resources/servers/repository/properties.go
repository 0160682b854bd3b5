package repository

import "github.com/settle-cm/settle/model"

const example = `- docker:
    url: https://download.docker.com/linux/debian
    components: stable
    key: https://download.docker.com/linux/debian/gpg
    fingerprint: 9DC8 5822 9FC7 DD38 854A E2D8 8D81 803C 0EBF CD88
- backports: {url: http://deb.debian.org/debian, suites: bookworm-backports}`

const more = `With apt it writes /etc/apt/sources.list.d/NAME.sources, and the key to /etc/apt/keyrings/settle-NAME.asc, where it serves this repository alone. With dnf it writes /etc/yum.repos.d/NAME.repo with gpgcheck, and /etc/pki/rpm-gpg/settle-NAME.asc. A key that does not match is a failure, and nothing is written.

Packages wait for the repositories of the manifest, and update the index before they install. A package that a repository requires, such as ca-certificates, goes first.

The resource fails if another file conflicts with it: with apt, the same url and suite with another key; with dnf, the same id in a file that dnf reads first. If such a file appears later, as from a package, each run warns.`

var properties = []model.Property{
	{
		Name: "repository", Kind: model.Line, Default: "the name", Meaning: "the name of its files, and with dnf its id",
		Example: "docker",
	},
	{
		Name: "ensure", Kind: model.Choice, Choices: []string{"present", "absent"}, Default: "present", Meaning: "present, or absent: its files are removed",
		More:    `Packages from the repository stay installed, and so does a key that dnf has imported. If another file lists the same repository, it stays active.`,
		Example: "absent",
	},
	{
		Name: "url", Kind: model.Line, Meaning: "where the repository is: with apt the directory above dists, with dnf the one above repodata",
		More:    `dnf replaces $releasever and $basearch in it. With apt, ppa:OWNER/NAME is a PPA of Launchpad. It needs fingerprint, and without key settle downloads that key from keyserver.ubuntu.com.`,
		Example: "https://download.docker.com/linux/debian",
	},
	{
		Name: "suites", Kind: model.Lines, Default: "the codename of the release", Meaning: "apt only: the suites, or a directory such as ./ for a flat repository",
		Example: "stable",
	},
	{
		Name: "components", Kind: model.Lines, Default: "main", Meaning: "apt only: the components",
		Example: "[main, contrib]",
	},
	{
		Name: "architectures", Kind: model.Lines, Default: "those of the machine", Meaning: "apt only: the architectures to read",
		Example: "amd64",
	},
	{
		Name: "key", Kind: model.Texts, Default: "the keys that the system trusts", Meaning: "the OpenPGP key that signs it: a file, an https URL, its text in ASCII armor, or a list of them",
		More:    `The key may be binary or in ASCII armor. A URL needs fingerprint or checksum. settle downloads it only when the keyring is missing or was changed, when the declaration has changed, and without checksum when the key or one of its subkeys has expired. If that gives no valid key, the repository is unmet. A plan downloads nothing. When another source of apt has the same url and suite, apt demands the same keyring for both. settle then names the keyring of that source, if key is not given or holds all its keys.`,
		Example: "https://download.docker.com/linux/debian/gpg",
	},
	{
		Name: "fingerprint", Kind: model.Lines, Meaning: "the whole fingerprint of the key; a list when the file has several keys",
		More:    `gpg --show-keys FILE prints it. Spaces do not count. Every key in the file must be named.`,
		Example: "9DC858229FC7DD38854AE2D88D81803C0EBFCD88",
	},
	{
		Name: "checksum", Kind: model.Line, Meaning: "of the file of the key: sha256:HEX or sha512:HEX",
		Example: "sha256:1500c1f56fa9e26b9b8f42452a553675796ade0807cdce11975eb98170b3a570",
	},
	{
		Name: "priority", Kind: model.Int, Default: "apt: 500, dnf: 99", Meaning: "how much its packages are preferred: with apt the higher number wins, with dnf the lower one",
		More:    `With apt it writes a pin to /etc/apt/preferences.d/settle-NAME.pref. apt cannot pin by URL, so the pin names the host of url. When another source has the same host it names the suites, and settle warns when these are not its own either.`,
		Example: "900",
	},
	{
		Name: "options", Kind: model.TextMap, Meaning: "other fields of the source, with the names of sources.list(5) or dnf.conf(5)",
		More:    `They replace the fields that settle writes by default, such as Types or skip_if_unavailable. With metalink or mirrorlist, dnf needs no url. A field that decides which signatures count cannot stand beside key.`,
		Example: "{Types: deb deb-src}",
	},
	{
		Name: "ansible", Kind: model.Bool, Default: "false", Meaning: "apt only: the name is a line of sources.list, which settle keeps where Ansible's apt_repository does",
		More:    `The line may stand in /etc/apt/sources.list or in any file NAME.list. settle adds a missing line to the file that Ansible would choose, and writes no key. A purge of the directory does not spare that file. Only ensure and file go with it.`,
		Example: "true",
	},
	{
		Name: "file", Kind: model.Line, Default: "made of the URL", Meaning: "with ansible: the name of the file for a new line, without .list",
		Example: "docker",
	},
	{
		Name: "provider", Kind: model.Choice, Choices: []string{apt, dnf}, Default: "detected automatically", Meaning: "the package manager",
		Example: "apt",
	},
}
