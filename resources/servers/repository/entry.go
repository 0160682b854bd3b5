package repository

import (
	"slices"
	"strconv"
	"strings"
)

const (
	apt = "apt"
	dnf = "dnf"
)

// header starts the source and pin files. Package providers/servers/apt uses it to recognize the sources to verify.
const header = "# Written by settle. Change the manifest, not this file.\n"

// places has the paths of a repository's source file and keyring.
type places struct{ source, keyring string }

// placesOf returns a repository's paths. The keyring name has a "settle-" prefix, so that it never overwrites another
// source's key.
func placesOf(manager, id string) places {
	if manager == dnf {
		return places{"/etc/yum.repos.d/" + id + ".repo", "/etc/pki/rpm-gpg/settle-" + id + ".asc"}
	}
	return places{"/etc/apt/sources.list.d/" + id + ".sources", "/etc/apt/keyrings/settle-" + id + ".asc"}
}

// entry is the repository configuration to write for apt or dnf.
type entry struct {
	id, url                           string
	suites, components, architectures []string
	priority                          *int
	options                           []field
}

// findAptProperty returns the first apt-only property that is set, or "".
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

// formatDeb822 formats the entry for sources.list(5). keyring may be "". Otherwise it is written as Signed-By, so that apt
// trusts its keys only for this source.
func (e entry) formatDeb822(keyring string) string {
	if len(e.components) == 0 && !slices.ContainsFunc(e.suites, isDirectory) {
		e.components = []string{"main"}
	}
	words := func(name string, values []string) field { return field{name, strings.Join(values, " ")} }
	return header + e.formatFields(": ", field{"Types", "deb"}, field{"URIs", e.url}, words("Suites", e.suites),
		words("Components", e.components), words("Architectures", e.architectures), field{"Signed-By", keyring})
}

// formatRepo formats the entry for dnf.conf(5). keyring may be "". It disables skip_if_unavailable, because Fedora would
// skip an unreachable repository and silently install its own version of a package.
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
