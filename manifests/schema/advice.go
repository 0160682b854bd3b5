package schema

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
)

// typeAdvice says what to write instead of types that other tools have and settle
// lacks.
var typeAdvice = map[string]string{
	"cron":           "use file with a path below /etc/cron.d, or file and service for a systemd timer",
	"git":            "use exec, such as command: git clone URL /opt/app, creates: /opt/app",
	"mount":          "use exec, such as command: mount /data, unless: mountpoint -q /data",
	"sysctl":         "use file below /etc/sysctl.d, and exec with command: sysctl --system, refreshonly: true",
	"hostname":       "use exec, such as command: hostnamectl set-hostname web1, unless: test $(hostname) = web1 (provider: shell)",
	"timezone":       "use file with ensure: link, path: /etc/localtime and target: /usr/share/zoneinfo/UTC",
	"container":      "use exec with the command of the container runtime and an unless that looks for the container",
	"host":           "use line with path: /etc/hosts, the entry as line, and a match for its name",
	"ini_file":       "use line with section, the setting as line, and a match for its key",
	"replace":        "use line with match and replace, or block for several lines",
	"authorized_key": "use user with ssh_keys, the list of all its keys; to add one key beside others, use line",
	"module":         "use exec, such as command: pip install NAME, unless: pip show NAME",
	"apt_key":        "use repository with key and fingerprint: its key serves that repository alone",
}

// typesElsewhere are the names of types in other tools, by the key of typeAdvice.
var typesElsewhere = map[string]string{
	"crontab": "cron", "cronjob": "cron", "cron_job": "cron", "timer": "cron",
	"vcsrepo": "git", "svn": "git", "hg": "git", "filesystem": "mount", "mounts": "mount", "hosts": "host", "kernel_param": "sysctl",
	"ini_setting": "ini_file", "ini": "ini_file", "augeas": "replace", "sed": "replace",
	"docker": "container", "docker_container": "container", "podman_container": "container", "docker_image": "container",
	"ssh_authorized_key": "authorized_key", "authorized_keys": "authorized_key", "ssh_auth": "authorized_key", "ssh_key": "authorized_key", "ssh_keys": "authorized_key",
	"pip": "module", "npm": "module", "gem": "module", "cpan": "module",
	"rpm_key": "apt_key",
}

// adviseType returns what to write instead of a type of another tool, or "".
func adviseType(word string) string {
	word = strings.ReplaceAll(strings.ToLower(word), "-", "_")
	if i := strings.LastIndexByte(word, '.'); i >= 0 { // such as ansible.builtin.user
		word = word[i+1:]
	}
	if other, ok := typesElsewhere[word]; ok {
		word = other
	}
	return typeAdvice[word]
}

// propertyAdvice is for the properties that other tools give to a type, and that are not
// in propertySynonyms because they mean something else for another type. The advice is
// our name of the property, or a sentence.
var propertyAdvice = []struct{ types, words, advice string }{
	{"user", "key keys ssh_key authorized_key authorized_keys ssh_authorized_keys public_keys", "ssh_keys"},
	{"user", "gid primary_group", "group"},
	{"user", "id", "uid"},
	{"user", "username login", "user"},
	{"user", "gecos fullname full_name", "comment"},
	{"user", "passwd hashed_passwd password_hash hash", "password"},
	{"user", "password_lock lock_passwd lock disabled", "locked"},
	{"user", "createhome managehome manage_home", "create_home"},
	{"user", "remove purge", "remove_home"},
	{"user", "homedir home_dir", "home"},
	{"user", "append membership remove_groups", "groups adds memberships and keeps the others; only_groups: true removes the others"},
	{"user", "exclusive purge_ssh_keys", "leave it out: ssh_keys is always the whole list"},
	{"user", "update_password", "leave it out: settle compares the hash, and sets it only when it differs"},
	{"user", "generate_ssh_key", "use exec with ssh-keygen, user and creates"},
	{"user", "sudo", "add sudo or wheel to groups, or declare a file in /etc/sudoers.d"},
	{"user", "move_home", "settle moves no files: use exec before the user"},
	{"group", "id", "gid"},
	{"group", "members users addusers", "name the group under groups of each user"},
	{"package", "deb rpm file", "source"},
	{"package", "default_release release suite", "write the package as NAME/SUITE"},
	{"repository", "uris baseurl location", "url"},
	{"repository", "repo", "write the parts of the line as url, suites and components"},
	{"repository", "suite release distribution dist codename", "suites"},
	{"repository", "repos comps", "components"},
	{"repository", "arch architecture", "architectures"},
	{"repository", "signed_by gpgkey gpg_key key_url keyring", "key"},
	{"repository", "keyid key_id", "fingerprint"},
	{"repository", "filename file", "repository"},
	{"repository", "update_cache refresh", "leave it out: a package updates the index when the sources have changed"},
	{"repository", "gpgcheck trusted", "settle has signatures checked; for an unsigned source, set the field in options"},
	{"repository", "pin pin_priority", "priority"},
	{"repository", "types enabled metalink mirrorlist module_hotfixes exclude includepkgs repo_gpgcheck", "set the field in options"},
	{"line", "regexp regex pattern search_string", "match"},
	{"line", "content text value", "line"},
	{"line", "option setting key", "write the whole setting as line, and a match for its key"},
	{"line", "firstmatch", "write multiple: first"},
	{"line", "append_on_no_match append_if_not_found", "if_missing"},
	{"line", "backrefs", "write replace instead of line, with $1 for a group of match"},
	{"line", "match_for_absence", "leave it out: ensure: absent removes what match finds"},
	{"block", "block lines", "content"},
	{"block", "marker marker_begin marker_start marker_end", "the markers hold the name of the resource, and comment is what they start with"},
	{"line block", "insertafter after", "insert_after"},
	{"line block", "insertbefore", "insert_before"},
	{"line block", "file target", "path"},
	{"line block", "owner group mode", "declare it in a file resource with the same path and without content"},
}

// adviseProperty returns what to write instead of a property of another tool, or "".
func (v *Vocabulary) adviseProperty(word string) string {
	word = strings.ReplaceAll(strings.ToLower(word), "-", "_")
	for _, row := range propertyAdvice {
		switch {
		case !slices.Contains(strings.Fields(row.types), v.Name) || !slices.Contains(strings.Fields(row.words), word):
		case slices.Contains(v.Words, row.advice):
			return entry.DidYouMean(row.advice)
		default:
			return row.advice
		}
	}
	return ""
}
