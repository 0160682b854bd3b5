package schema

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
)

// typeAdvice says what to write instead of types that other tools have and settle
// lacks.
var typeAdvice = map[string]string{
	"timer":     "use cron, or file and service for a systemd timer",
	"container": "use compose, with the container under services",
	"host":      "use line with path: /etc/hosts, the entry as line, and a match for its name",
	"ini_file":  "use line with section, the setting as line, and a match for its key",
	"replace":   "use line with match and replace, or block for several lines",
	"ssh_key":   "use authorized_key for a key beside others, or user with ssh_keys for the list of all its keys",
	"module":    "use exec, such as command: npm install -g NAME, unless: npm list -g NAME",
	"keypair":   "set ssh_key_pair at the user",
	"firewall":  "use ufw_rule, or firewalld_rule where the firewall is firewalld",
	"apt_key":   "use repository with key and fingerprint: its key serves that repository alone",
}

// typesElsewhere are the names of types in other tools, by the key of typeAdvice.
var typesElsewhere = map[string]string{
	"hosts":       "host",
	"ini_setting": "ini_file", "ini": "ini_file", "augeas": "replace", "sed": "replace",
	"docker": "container", "docker_container": "container", "podman_container": "container", "docker_image": "container",
	"ssh_keys": "ssh_key",
	"npm":      "module", "gem": "module", "cpan": "module",
	"rpm_key": "apt_key", "openssh_keypair": "keypair",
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
	{"exec", "cmds", `write the lines as one shell text after "command: |", and the tasks that run first under require`},
	{"exec", "silent", "leave it out: settle task does not print a command before it runs"},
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
	{"user", "generate_ssh_key ssh_key_type", "write ssh_key_pair: ed25519, ecdsa or rsa"},
	{"user", "ssh_key_file ssh_key_bits ssh_key_comment ssh_key_passphrase", "ssh_key_pair makes .ssh/id_TYPE without a passphrase; for another key use exec with ssh-keygen, user and creates"},
	{"user", "password_expire_min password_min_age mindays", "password_min_days"},
	{"user", "password_expire_max password_max_age maxdays", "password_max_days"},
	{"user", "password_expire_warn warndays", "password_warn_days"},
	{"user", "password_expire_account_disable inactive inactdays", "password_inactive_days"},
	{"user", "sudo", "add sudo or wheel to groups, or declare a file in /etc/sudoers.d"},
	{"user", "move_home", "settle moves no files: use exec before the user"},
	{"authorized_key", "key_options", "options"},
	{"authorized_key", "exclusive", "leave it out to keep the other keys; to revoke them, list all keys under ssh_keys of the user"},
	{"authorized_key", "manage_dir", "leave it out: settle creates a missing directory, and leaves an existing one as it is"},
	{"authorized_key", "follow", "set path to the real file: settle follows only the links in root's directories"},
	{"authorized_key", "validate_certs", "settle downloads no key: save it in the project, and write its text as key"},
	{"authorized_key known_host", "enc", "write the whole line as key, with its type"},
	{"authorized_key known_host", "target", "path"},
	{"known_host", "hash_host hash_known_hosts", "hash"},
	{"known_host", "port", `write the host as "[NAME]:PORT"`},
	{"known_host", "become_user owner", "user"},
	{"checks", "headers", "header"},
	{"checks", "status_code status_codes code", "status"},
	{"checks", "body content text expect", "contains"},
	{"checks", "cacert ca_file ca_path", "ca"},
	{"checks", "resolve connect_to ip", "address"},
	{"checks", "insecure validate_certs verify", "a check always verifies the certificate: write ca: with its file"},
	{"checks", "username password", "write them into the URL, as in https://USER:PASSWORD@HOST/"},
	{"file", "src", "write source for a copy, or target for a link"},
	{"group", "id", "gid"},
	{"group", "members users addusers", "name the group under groups of each user"},
	{"package", "deb rpm file", "source"},
	{"package", "default_release release suite", "write the package as NAME/SUITE"},
	{"package", "upgrade security autoremove", "use the type upgrade, as in upgrade: [all: {}] or upgrade: [security: {}]"},
	{"upgrade", "security upgrade", "write it as the name of the resource: all or security"},
	{"upgrade", "dist full allowerasing", "removals"},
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
	{"block", "marker_begin marker_start marker_end", "write marker with {mark}, which stands for BEGIN and END"},
	{"cron", "job", "command"},
	{"cron", "minute hour day monthday daymonth month weekday dayweek special special_time", `write all of the time as schedule, such as "30 2 * * mon" or @daily`},
	{"cron", "cron_file", "leave it out: each job has a file of its own"},
	{"cron", "env", "environment"},
	{"git", "repo repository source src", "url"},
	{"git", "dest target directory", "path"},
	{"git", "version revision rev branch tag commit", "ref"},
	{"git pip", "owner become_user", "user"},
	{"pip", "path venv bin_env", "virtualenv"},
	{"pip", "package pkgs version", "list each under packages, as in flask==3.0.3"},
	{"pip", "extra_args install_args", "options"},
	{"pip", "virtualenv_python virtualenv_command executable", "python"},
	{"postgres_role", "role_attr_flags flags", "each flag is a property, such as createdb: true"},
	{"postgres_role", "db priv privs", "declare owner or grants at the postgres_database"},
	{"postgres_role", "groups roles in_role", "member_of"},
	{"postgres_role", "conn_limit", "connection_limit"},
	{"postgres_database", "lc_collate lc_ctype", "locale"},
	{"mysql_user", "priv privs privileges", `write grants: ["all on shop.*"]`},
	{"mysql_database", "charset character_set", "encoding"},
	{"postgres_role postgres_database mysql_user mysql_database", "login_user login_password login_host login_unix_socket become_user", "leave it out: settle logs in through the server's socket"},
	{"mount", "opts", "options"},
	{"mount", "passno", "pass"},
	{"kernel_module", "params parameters", "options"},
	{"kernel_module", "persistent", "leave it out: the module is loaded now and at boot"},
	{"kernel_module", "blacklist blacklisted", "blocked"},
	{"sysctl", "sysctl_file", "file"},
	{"sysctl", "ignoreerrors", "optional"},
	{"sysctl", "reload sysctl_set", "leave it out: the value is set now and at boot"},
	{"debconf", "vtype", "kind"},
	{"debconf", "question", "write it as the name of the resource"},
	{"certificate", "size key_size", "key_bits"},
	{"compose", "project_src", "directory"},
	{"ufw", "rule port proto src from_ip", "declare each rule as a ufw_rule"},
	{"ufw", "policy default", "incoming"},
	{"ufw_rule", "rule", "action"},
	{"ufw_rule", "proto", "protocol"},
	{"ufw_rule", "src from_ip", "from"},
	{"ufw_rule", "dest to_ip", "to"},
	{"ufw_rule", "app application profile service to_port", "port"},
	{"ufw_rule", "route", "write direction: routed"},
	{"ufw_rule", "interface_in interface_out", "write interface: IN to OUT, with direction: routed"},
	{"ufw_rule", "from_port source_port", "write from: ADDRESS port NUMBER"},
	{"firewalld", "service port protocol source zone rich_rule", "declare each rule as a firewalld_rule; the default zone is default_zone"},
	{"firewalld", "state", "write enabled: true or false for the daemon, and declare each rule as a firewalld_rule"},
	{"firewalld firewalld_rule", "permanent immediate offline", "leave it out: settle changes the running and the permanent configuration"},
	{"firewalld firewalld_rule", "interface masquerade port_forward icmp_block target", "declare the zone as a file in /etc/firewalld/zones, and let it notify the firewalld resource"},
	{"firewalld_rule", "state", "leave it out for enabled, and write ensure: absent for disabled"},
	{"firewalld_rule", "rich_rule", "write source together with service or port; for another rich rule use exec with firewall-cmd and unless"},
	{"firewalld_rule", "from src sources", "source"},
	{"firewalld_rule selinux_port", "proto", "protocol"},
	{"selinux", "state", "mode"},
	{"selinux", "policy", "leave it out: the policy is the SELINUXTYPE of /etc/selinux/config"},
	{"selinux_boolean", "state", "value"},
	{"selinux_boolean", "persistent", "leave it out: the value is set now and at boot"},
	{"selinux_port", "ports", "write one port or range as port, and several with for_each"},
	{"selinux_port selinux_context", "type seltype sel_type", "setype"},
	{"selinux_port selinux_context", "reload", "leave it out: the policy is loaded after each change"},
	{"selinux_context", "path pathspec", "target"},
	{"selinux_context", "ftype filetype", "kind"},
	{"selinux_context", "substitute equal", "use exec with semanage fcontext -a -e and unless"},
	{"line block", "insertafter after", "insert_after"},
	{"line block", "insertbefore", "insert_before"},
	{"line block", "file target", "path"},
	{"line block", "owner group mode", "declare it in a file resource with the same path and without content"},
}

// hostAdvice is for the words by which Ansible says on which host a task or a play runs. They may stand at any type.
var hostAdvice = map[string]string{
	"run_once": "for a migration, leave it out and send one host ahead with batch: [1, 100%] under hosts; " +
		"for a job on one host, write when: inventory.name == inventory.groups.GROUP[0]",
	"delegate_to": `let the other host declare the resource, with when: inventory.name == "HOST" and for_each: ${inventory.groups.GROUP}; ` +
		"for a command on your own machine, use before or after under hosts",
	"delegate_facts":      "read inventory.hosts.NAME.facts.FACT, which settle gather collects",
	"local_action":        "for a command on your own machine, use before or after under hosts",
	"max_fail_percentage": "write max_failures under hosts, such as 25%",
	"serial":              "write batch under hosts",
}

// adviseHosts returns what to write instead of a word of hostAdvice, or "".
func adviseHosts(word string) string {
	return hostAdvice[strings.ReplaceAll(strings.ToLower(word), "-", "_")]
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
	return adviseHosts(word)
}
