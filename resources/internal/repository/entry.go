package repository

import (
	"slices"
	"strings"
)

// The package managers.
const (
	apt = "apt"
	dnf = "dnf"
)

// header also tells package apt which sources to verify.
const header = "# Written by settle. Change the manifest, not this file.\n"

// places are the two files of a repository.
type places struct{ source, keyring string }

// placesOf returns the files of a repository. The keyring has a name of settle's own, so that it
// never replaces a key which another source uses.
func placesOf(manager, id string) places {
	if manager == dnf {
		return places{"/etc/yum.repos.d/" + id + ".repo", "/etc/pki/rpm-gpg/settle-" + id + ".asc"}
	}
	return places{"/etc/apt/sources.list.d/" + id + ".sources", "/etc/apt/keyrings/settle-" + id + ".asc"}
}

// entry is what the package manager is told of a repository.
type entry struct {
	id, url                           string
	suites, components, architectures []string
}

// findAptProperty returns the first property that is set and that only apt has, "" without one.
func (e entry) findAptProperty() string {
	switch {
	case len(e.suites) > 0:
		return "suites"
	case len(e.components) > 0:
		return "components"
	case len(e.architectures) > 0:
		return "architectures"
	}
	return ""
}

// isDirectory reports whether a suite is the directory of a flat repository, which has no components.
func isDirectory(suite string) bool { return strings.HasSuffix(suite, "/") }

// formatDeb822 returns the entry as sources.list(5) describes it. keyring may be "".
func (e entry) formatDeb822(keyring string) string {
	if len(e.components) == 0 && !slices.ContainsFunc(e.suites, isDirectory) {
		e.components = []string{"main"}
	}
	var b strings.Builder
	field := func(name string, values ...string) {
		if text := strings.Join(values, " "); text != "" {
			b.WriteString(name + ": " + text + "\n")
		}
	}
	field("Types", "deb")
	field("URIs", e.url)
	field("Suites", e.suites...)
	field("Components", e.components...)
	field("Architectures", e.architectures...)
	field("Signed-By", keyring)
	return header + b.String()
}

// formatRepo returns the entry as dnf.conf(5) describes it. keyring may be "". Fedora skips a
// repository that does not answer, and would install its own version in silence.
func (e entry) formatRepo(keyring string) string {
	text := header + "[" + e.id + "]\nname=" + e.id + "\nbaseurl=" + e.url + "\nenabled=1\nskip_if_unavailable=False\ngpgcheck=1\n"
	if keyring != "" {
		text += "gpgkey=file://" + keyring + "\n"
	}
	return text
}
