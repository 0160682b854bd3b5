package schema

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/spelling"
)

// Synonyms map the words of other tools to the words of settle.
type Synonyms map[string]string

// keySynonyms are for the keys of a manifest.
var keySynonyms = Synonyms{
	"recipes": "tasks", "targets": "tasks", "steps": "resources", "states": "resources", "jobs": "resources", "execs": "resources",
	"fail_on_error": "fail_fast", "failfast": "fail_fast", "stop_on_error": "fail_fast", "any_errors_fatal": "fail_fast",
	"fail_fast":   "fail_on_error", // under ccm
	"concurrency": "parallel", "forks": "parallel", "max_parallel": "parallel", "parallelism": "parallel",
	"id": "name", "title": "name", "desc": "description", "summary": "description", "comment": "description",
	"rollback": "undo", "revert": "undo", "health_check": "checks", "health_checks": "checks", "healthcheck": "checks", "probes": "checks",
	"alarms": "alerts", "monitoring": "alerts", "monitors": "alerts",
	"env_file": "dotenv", "envfile": "dotenv", "dotenv_load": "dotenv",
	"mask": "secrets", "sensitive": "secrets", "no_log": "secrets",
	"variables": "vars", "values": "vars", "params": "vars", "parameters": "vars",
}

// propertySynonyms are for the properties of resources.
var propertySynonyms = Synonyms{
	"cmd": "command", "run": "command", "script": "command", "exec": "command", "argv": "command", "args": "command",
	"dir": "cwd", "chdir": "cwd", "workdir": "cwd", "working_dir": "cwd", "working_directory": "cwd",
	"env": "environment", "environ": "environment", "vars": "environment", "variables": "environment",
	"needs": "require", "deps": "require", "depends": "require", "depends_on": "require", "dependencies": "require", "requires": "require", "after": "require", "prereqs": "require",
	"listen": "subscribe", "watch": "subscribe", "on_changes": "subscribe", "triggered_by": "subscribe", "replace_triggered_by": "subscribe",
	"handler": "notify", "triggers": "notify",
	"loop": "for_each", "with_items": "for_each", "with_list": "for_each", "with_dict": "for_each", "foreach": "for_each",
	"if": "when", "condition": "when", "conditions": "when", "only_if": "onlyif", "precondition": "onlyif", "preconditions": "onlyif",
	"not_if": "unless", "skip_if": "unless", "status": "unless",
	"retries": "tries", "retry": "tries", "attempts": "tries", "max_attempts": "tries", "retry_delay": "try_sleep", "delay": "try_sleep", "retry_interval": "try_sleep",
	"ignore_errors": "ignore_failure", "ignore_error": "ignore_failure", "allow_failure": "ignore_failure", "continue_on_error": "ignore_failure", "check": "ignore_failure",
	"no_log": "sensitive", "secret": "sensitive", "quiet": "logoutput", "log": "logoutput",
	"become_user": "user", "run_as": "user", "uid": "user", "gid": "group", "become_group": "group", "runas": "user", "owner": "user", "become": "user", "sudo": "user",
	"exit_codes": "returns", "exit_code": "returns", "valid_exit_codes": "returns", "success_codes": "returns", "success_exit_codes": "returns", "returncodes": "returns", "failed_when": "returns",
	"changed_when": "unchanged", "check_mode": "unchanged",
	"executable": "shell", "interpreter": "shell", "limit": "timeout", "deadline": "timeout",
	"desc": "description", "summary": "description", "comment": "description", "id": "name", "title": "name", "label": "tags", "labels": "tags",
	"generates": "creates", "output": "creates", "outputs": "generates", "produces": "generates", "targets": "creates", "unless_exists": "creates",
	"src": "source", "dest": "path", "destination": "path", "filename": "path", "perms": "mode", "permissions": "mode", "chmod": "mode", "sources": "inputs",
	"state": "ensure", "text": "content", "body": "content", "user": "owner", "link_to": "target", "overwrite": "replace", "recursive": "recurse", "verify": "validate", "check_cmd": "validate",
	"source": "url", "url": "source", "uri": "url", "source_hash": "checksum", "sha256": "checksum", "sha256sum": "checksum", "digest": "checksum", "extract_path": "extract_parent", "extract_to": "extract_parent",
	"version": "ensure", "pin": "hold", "pinned": "hold", "lock": "hold", "locked": "hold", "allow_downgrade": "downgrade", "install_recommends": "recommends",
	"update_cache": "update", "cache_valid_time": "update", "enablerepo": "repositories",
	"mask": "masked", "restart": "refresh", "reload": "refresh",
	"strip_components": "strip", "url_username": "username", "url_password": "password",
}

// typeSynonyms are for types.
var typeSynonyms = Synonyms{
	"command": "exec", "cmd": "exec", "run": "exec", "shell": "exec", "script": "exec", "task": "exec", "step": "exec", "execute": "exec", "bash": "exec",
	"template": "file", "copy": "file", "directory": "file", "dir": "file", "folder": "file", "link": "file", "symlink": "file", "tidy": "file",
	"apt": "package", "dnf": "package", "yum": "package", "pkg": "package", "packages": "package", "apt_package": "package",
	"systemd": "service", "systemd_service": "service", "systemd_unit": "service", "daemon": "service", "openrc": "service",
	"unarchive": "archive", "extracted": "archive", "tarball": "archive", "tar": "archive", "download": "file", "get_url": "file", "uri": "file", "remote_file": "file",
	"users": "user", "useradd": "user", "account": "user", "groups": "group", "groupadd": "group",
	"apt_repository": "repository", "deb822_repository": "repository", "yum_repository": "repository", "yumrepo": "repository", "pkgrepo": "repository", "repo": "repository",
	"lineinfile": "line", "file_line": "line", "lines": "line", "blockinfile": "block", "blockreplace": "block",
	"crontab": "cron", "cronjob": "cron", "cron_job": "cron", "vcsrepo": "git", "virtualenv": "pip", "venv": "pip",
	"postgresql_user": "postgres_role", "postgresql_role": "postgres_role", "postgres_user": "postgres_role", "postgresql_membership": "postgres_role",
	"postgresql_db": "postgres_database", "postgresql_database": "postgres_database", "postgres_db": "postgres_database",
	"postgresql_ext": "postgres_database", "postgresql_privs": "postgres_database",
	"mysql_db": "mysql_database", "mariadb_database": "mysql_database", "mysql_grant": "mysql_user", "mysql_grants": "mysql_user", "mariadb_user": "mysql_user",
	"docker_compose": "compose", "docker_compose_v2": "compose", "docker_service": "compose", "mounts": "mount", "fstab": "mount",
	"kernel_param": "sysctl", "modprobe": "kernel_module", "kmod": "kernel_module", "locale_gen": "locale", "alternatives": "alternative",
	"update": "upgrade", "updates": "upgrade", "apt_upgrade": "upgrade", "dist_upgrade": "upgrade", "package_upgrade": "upgrade", "uptodate": "upgrade",
	"firewalld": "firewalld_rule", "firewall_cmd": "firewalld_rule", "firewalld_service": "firewalld_rule", "firewalld_port": "firewalld_rule", "firewalld_rich_rule": "firewalld_rule", "firewalld_zone": "firewalld_rule",
	"seboolean": "selinux_boolean", "selboolean": "selinux_boolean", "setsebool": "selinux_boolean", "seport": "selinux_port",
	"sefcontext": "selinux_context", "fcontext": "selinux_context", "selinux_fcontext": "selinux_context", "selinux_state": "selinux", "setenforce": "selinux",
	"ssh_authorized_key": "authorized_key", "authorized_keys": "authorized_key", "ssh_auth": "authorized_key",
	"known_hosts": "known_host", "ssh_known_hosts": "known_host", "sshkey": "known_host",
	"x509_certificate": "certificate", "openssl_certificate": "certificate",
}

// IncludeSynonyms are for the keys of an entry under include.
var IncludeSynonyms = Synonyms{
	"path": "file", "name": "file", "src": "file", "taskfile": "file", "with": "vars", "values": "vars", "variables": "vars", "params": "vars",
	"if": "when", "condition": "when", "loop": "for_each", "with_items": "for_each", "each": "for_each",
}

// ChoiceSynonyms are for the values of a property with choices.
var ChoiceSynonyms = Synonyms{
	"sh": "shell", "bash": "shell", "/bin/sh": "shell", "/bin/bash": "shell", "command": "posix", "direct": "posix", "none": "posix",
	"yes": "true", "always": "true", "on": "true", "no": "false", "never": "false", "off": "false",
	"str": "string", "text": "string", "integer": "int", "number": "int", "boolean": "bool", "array": "list", "dict": "map", "object": "map", "hash": "map",
	"failure": "on_failure", "on_error": "on_failure", "onfailure": "on_failure",
}

// Near returns the candidate that a word most likely stands for, "" when none is
// close. A synonym goes first, then the candidate with the smallest edit distance.
func Near(word string, candidates []string, synonyms Synonyms) string {
	plain := strings.ReplaceAll(strings.ToLower(word), "-", "_")
	ours := synonyms[plain]
	for _, ours := range []string{ours, synonyms[ours]} { // src is source for a file, and url for an archive
		if slices.Contains(candidates, ours) {
			return ours
		}
	}
	ours, distance := spelling.Closest(plain, candidates, spelling.Tolerance(plain))
	if distance <= 1 {
		return ours
	}
	if theirs, _ := spelling.Closest(plain, slices.Sorted(maps.Keys(synonyms)), 2); slices.Contains(candidates, synonyms[theirs]) {
		return synonyms[theirs] // a misspelled synonym
	}
	return ours
}

// Either returns words as alternatives: "a, b or c".
func Either(words []string) string {
	if len(words) == 1 {
		return words[0]
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}
