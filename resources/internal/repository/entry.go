package repository

import (
	"slices"
	"strconv"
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
	priority                          *int
	options                           []field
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
// The field Signed-By names the keyring, so that apt trusts its keys for this source alone.
func (e entry) formatDeb822(keyring string) string {
	if len(e.components) == 0 && !slices.ContainsFunc(e.suites, isDirectory) {
		e.components = []string{"main"}
	}
	words := func(name string, values []string) field { return field{name, strings.Join(values, " ")} }
	return header + e.formatFields(": ", field{"Types", "deb"}, field{"URIs", e.url}, words("Suites", e.suites),
		words("Components", e.components), words("Architectures", e.architectures), field{"Signed-By", keyring})
}

// formatRepo returns the entry as dnf.conf(5) describes it. keyring may be "". Fedora skips a
// repository that does not answer, and would install its own version in silence.
func (e entry) formatRepo(keyring string) string {
	priority := ""
	if e.priority != nil {
		priority = strconv.Itoa(*e.priority)
	}
	if keyring != "" {
		keyring = "file://" + keyring
	}
	return header + "[" + e.id + "]\n" + e.formatFields("=", field{"name", e.id}, field{"baseurl", e.url}, field{"enabled", "1"},
		field{"skip_if_unavailable", "False"}, field{"gpgcheck", "1"}, field{"gpgkey", keyring}, field{"priority", priority})
}
