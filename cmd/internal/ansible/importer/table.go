package importer

import (
	"cmp"
	"strings"
	"sync"
)

const (
	attributes = "owner group mode setype unsafe_writes- "
	editing    = "path|dest|destfile|name backup owner* group* mode* unsafe_writes- "
	toPostgres = "login_host=localhost,127.0.0.1 login_user- login_password- login_unix_socket=/var/run/postgresql,/run/postgresql port|login_port "
	toMySQL    = "login_host=localhost,127.0.0.1 login_user- login_password- login_unix_socket=/run/mysqld/mysqld.sock,/var/run/mysqld/mysqld.sock,/var/lib/mysql/mysql.sock check_implicit_admin- "
)

// listModules returns the table of supported Ansible modules. It is built lazily to avoid an initialization cycle.
func listModules() []module {
	table.once.Do(func() { table.rows = append(append(listFileModules(), listSystemModules()...), listOtherModules()...) })
	return table.rows
}

var table struct {
	once sync.Once
	rows []module
}

func listFileModules() []module {
	return []module{
		{
			names: "file", typ: "file", rule: convertFile, hasOwner: true, states: "file touch directory>directory link>link absent>absent",
			parameters: attributes + "path|dest|name src>target recurse* force* follow* modification_time=preserve access_time=preserve",
		},
		{
			names: "copy", typ: "file", rule: convertCopy, hasOwner: true,
			parameters: attributes + "dest>path src* content force>replace backup validate remote_src* follow=false local_follow=true decrypt=true",
		},
		{names: "template", typ: "file", rule: convertTemplate, hasOwner: true, parameters: attributes + "dest>path src* force>replace backup validate follow=false trim_blocks=true lstrip_blocks=false"},
		{
			names: "get_url", typ: "file", rule: convertDownload, hasOwner: true, hasEnvironment: true,
			parameters: attributes + "dest>path url>source checksum force- backup timeout- tmp_dest- validate_certs=true use_proxy=true",
		},
		{
			names: "unarchive", typ: "archive", rule: convertArchive, hasOwner: true, hasEnvironment: true,
			parameters: "src* dest>extract_parent creates owner group remote_src* copy* extra_opts* list_files- validate_certs=true",
		},
		{
			names: "lineinfile", typ: "line", rule: convertLine, hasOwner: true, states: "present absent>absent",
			parameters: editing + "validate line|value regexp|regex>match search_string* insertafter* insertbefore* create backrefs* firstmatch*",
		},
		{names: "replace", typ: "line", rule: convertReplace, hasOwner: true, parameters: editing + "validate regexp>match replace* encoding=utf-8"},
		{
			names: "blockinfile", typ: "block", rule: convertBlock, hasOwner: true, states: "present absent>absent *",
			parameters: editing + "validate content|block marker marker_begin=BEGIN marker_end=END insertafter* insertbefore* create",
		},
		{
			names: "ini_file", typ: "line", rule: convertSetting, hasOwner: true, states: "present absent>absent",
			parameters: editing + "section option* value* no_extra_spaces* create* exclusive=true allow_no_value=false",
		},
		{
			names: "git", typ: "git", rule: convertCheckout, hasOwner: true, hasEnvironment: true,
			parameters: "repo|name>url dest>path version>ref force update depth key_file accept_hostkey|accept_newhostkey>accept_host_key recursive>submodules " +
				"clone=true remote=origin single_branch- bare=false",
		},
		{names: "stat", rule: convertStat, parameters: "path|dest|name* follow=false get_checksum- get_md5- get_mime|mime- get_attributes- checksum_algorithm-"},
	}
}

func listSystemModules() []module {
	return []module{
		{
			names: "apt package dnf yum dnf5", typ: "package", rule: convertPackage, states: "present installed latest>latest absent>absent removed>absent *",
			parameters: "name|pkg|package>package deb* purge* install_recommends|install-recommends>recommends default_release* upgrade* autoremove* enablerepo>repositories " +
				"update_cache|update-cache- cache_valid_time* force_apt_get- lock_timeout- allow_downgrade- use=auto,apt,dnf,yum force=false only_upgrade=false " +
				"update_cache_retries- update_cache_retry_max_delay- autoclean=false clean=false allow_unauthenticated=false disable_gpg_check=false",
		},
		{
			names: "apt_repository", typ: "repository", rule: convertRepository, states: "present absent>absent *",
			parameters: "repo>@ filename>file update_cache|update-cache- mode=0644,644 validate_certs- install_python_apt-",
		},
		{names: "dpkg_selections", typ: "package", rule: convertSelection, parameters: "name>package selection*"},
		{names: "debconf", typ: "debconf", rule: convertAnswer, parameters: "name|pkg>package question|selection|setting>@ value|answer* vtype>kind unseen=false"},
		{
			names: "pip", typ: "pip", rule: convertPip, hasOwner: true, hasEnvironment: true, states: "present latest",
			parameters: "name* version* requirements virtualenv virtualenv_python>python virtualenv_command- executable=pip3 extra_args* break_system_packages* virtualenv_site_packages=false editable=false",
		},
		{
			names: "service systemd systemd_service", rule: convertService,
			parameters: "name|service|unit* state* enabled* masked* daemon_reload|daemon-reload* use- scope=system daemon_reexec=false no_block=false force=false",
		},
		{
			names: "user", typ: "user", rule: convertUser, states: "present absent>absent *",
			parameters: "name|user>user uid comment group groups append* shell home password system create_home|createhome remove>remove_home force* generate_ssh_key* ssh_key_type* " +
				"password_expire_max>password_max_days password_expire_min>password_min_days update_password=always move_home=false non_unique=false local=false",
		},
		{names: "group", typ: "group", states: "present absent>absent *", parameters: "name>group gid system local=false non_unique=false"},
		{
			names: "authorized_key", typ: "authorized_key", rule: convertKey, states: "present absent>absent *",
			parameters: "user key key_options>options comment path exclusive=false manage_dir=true validate_certs- follow=false",
		},
		{names: "known_hosts", typ: "known_host", rule: convertKnownHost, hasOwner: true, states: "present absent>absent *", parameters: "name|host>host key path hash_host>hash"},
		{
			names: "cron", typ: "cron", rule: convertJob, hasOwner: true, states: "present absent>absent *",
			parameters: "name>@ job|value>command user cron_file>file minute* hour* day|dom* month* weekday|dow* special_time* disabled=false env=false backup=false",
		},
		{
			names: "sysctl", typ: "sysctl", rule: convertKernelSetting, states: "present absent>absent *",
			parameters: "name|key>@ value|val sysctl_file>file ignoreerrors>optional sysctl_set- reload=true",
		},
		{names: "mount", typ: "mount", rule: convertMount, states: "mounted present absent>absent", parameters: "path|name>@ src>source fstype opts>options passno>pass dump=0 boot=true"},
		{names: "modprobe", typ: "kernel_module", rule: convertKernelModule, states: "present", parameters: "name>@ params>options persistent*"},
		{names: "timezone", typ: "timezone", rule: convertTimezone, parameters: "name>@"},
		{names: "hostname", typ: "hostname", parameters: "name>@ use-"},
		{names: "locale_gen", typ: "locale", states: "present absent>absent *", parameters: "name>@"},
		{names: "alternatives", typ: "alternative", states: "selected", parameters: "name>@ path link priority"},
		{
			names: "ufw", rule: convertFirewall,
			parameters: "rule* state* default|policy* direction* logging* to_port|port* name|app* proto|protocol* from_ip|from|src* to_ip|dest|to* interface|if* comment* delete* log=false route=false",
		},
		{names: "seboolean", typ: "selinux_boolean", parameters: "name>@ state>value persistent=true"},
	}
}

func listOtherModules() []module {
	return []module{
		{names: "command shell raw", rule: convertCommand, hasOwner: true, parameters: "_raw_params|cmd* argv* creates* removes* chdir* executable* stdin* warn- strip_empty_ends=true stdin_add_newline=true"},
		{names: "apache2_module", rule: convertApacheModule, parameters: "name* state* ignore_configcheck- force=false warn_mpm_absent-"},
		{
			names: "postgresql_user", typ: "postgres_role", rule: convertDatabaseRole, states: "present absent>absent *",
			parameters: toPostgres + "name|user>@ password conn_limit>connection_limit role_attr_flags* db|login_db- encrypted- no_password_changes=false fail_on_user=true",
		},
		{
			names: "postgresql_db", typ: "postgres_database", rule: convertDatabase, states: "present absent>absent",
			parameters: toPostgres + "name|db>@ owner encoding template lc_collate>locale lc_ctype*",
		},
		{names: "postgresql_ext", typ: "postgres_database", states: "present", parameters: toPostgres + "db|login_db>@ name|ext>extensions"},
		{
			names: "postgresql_privs", typ: "postgres_database", rule: convertGrant, states: "present",
			parameters: toPostgres + "database|db|login_db>@ roles|role* privs|priv* type* objs|obj* schema* grant_option=false",
		},
		{
			names: "community.docker.docker_compose_v2", typ: "compose", rule: convertCompose, hasEnvironment: true, states: "present absent>absent",
			parameters: "project_src>directory project_name* files wait pull=policy,missing build=policy recreate=auto remove_orphans=true wait_timeout-",
		},
		{names: "mysql_db", typ: "mysql_database", states: "present absent>absent", parameters: toMySQL + "name|db>@ encoding collation"},
		{
			names: "mysql_user", typ: "mysql_user", rule: convertDatabaseUser, states: "present absent>absent *",
			parameters: toMySQL + "name|user>user host password priv* encrypted- append_privs=false update_password=always column_case_sensitive- host_all=false",
		},
		{names: "assert", rule: convertAssert, parameters: "that* fail_msg|msg* success_msg- quiet-"},
		{names: "fail", rule: convertFail, parameters: "msg*"},
		{names: "include_vars", rule: includeVars, parameters: "_raw_params|file*"},
		{names: "meta", rule: convertMeta, parameters: "_raw_params*"},
		{names: "debug", rule: convertDebug, parameters: "msg- var- verbosity-"},
		{names: "setup gather_facts ping", parameters: "filter- gather_subset- gather_timeout- data-"},
	}
}

// foreignModules are the package modules for operating systems that settle does not support.
var foreignModules = strings.Fields("pacman zypper zypper_repository apk pkgng openbsd_pkg portage pkg5 homebrew homebrew_tap xbps")

// moduleAdvice maps unsupported modules to advice for the user.
var moduleAdvice = map[string]string{
	"apt_key rpm_key":                  "give its repository the key: write a repository with url, key and fingerprint, and remove Ansible's line of it",
	"deb822_repository yum_repository": "write a repository with url, key and fingerprint, under the name of Ansible's file",
	"synchronize":                      "write a file with source; a directory needs recurse, and purge removes other files",
	"script":                           "run the script with an exec: a command finds the files of the role by a relative path",
	"uri wait_for wait_for_connection": "write a check with url, or an exec with tries",
	"slurp":                            "read the file with a fact",
	"find getent package_facts service_facts": "read the value with a fact that has a command",
	"reboot":            "write an exec with reboots: true",
	"pause":             "a run asks no questions: delete a mere notice, read an answer from a variable, or wait with tries",
	"fetch":             "settle copies no file from a host: use scp, or share the value with other hosts as a fact",
	"postgresql_schema": "write schemas of the postgres_database",
	"firewalld":         "write a firewalld_rule",
	"docker_container docker_compose docker_compose_v2 docker_network docker_volume docker_image": "write a compose",
	"openssl_privatekey openssl_csr x509_certificate openssl_certificate":                         "write a certificate, or use the role letsencrypt",
	"openssh_keypair": "set ssh_key_pair at the user",
}

func adviseModule(name string) string {
	advice := "write an exec with a guard, or a type of your own"
	for names, text := range moduleAdvice {
		if strings.Contains(" "+names+" ", " "+name[strings.LastIndexByte(name, '.')+1:]+" ") {
			advice = text
		}
	}
	return "settle has no type for the module " + name + ": " + advice
}

// parameterAdvice maps an unsupported "module parameter" to advice for the user.
var parameterAdvice = map[string]string{
	"authorized_key exclusive":   "list all keys of the account under ssh_keys of its user; settle then turns a password of ! into *, so that sshd accepts the keys",
	"user update_password":       "drop the password, and set it once with a command",
	"user password_lock":         "locked also ends logins with a key",
	"postgresql_user priv":       "write grants of the postgres_database",
	"unarchive mode":             "add a file with mode and recurse_mode",
	"get_url sha256sum":          "write checksum: sha256:HEX",
	"get_url headers":            "an archive has headers",
	"cron env":                   "write a file in /etc/cron.d with the variable and its jobs, and remove these jobs from the crontab",
	"replace after":              "let match find the whole line",
	"replace before":             "let match find the whole line",
	"copy directory_mode":        "add a file with the mode for each directory",
	"apt dpkg_options":           "conffiles says what happens to edited files",
	"postgresql_user login_host": "settle manages only the local server",
	"postgresql_db login_host":   "settle manages only the local server",
	"mysql_user append_privs":    "list all rights under grants",
}

func adviseParameter(module, name string) string {
	return ": " + cmp.Or(parameterAdvice[module+" "+name], "write the resource without it, or an exec")
}
