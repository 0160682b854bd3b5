package user_test

const (
	keyA         = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX a@test"
	keyB         = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsU b@test"
	fingerprintA = "SHA256:GGngvyD47A77mP6iKiWONHTh8hk1snN7c5YlnlQsdng"
	hashOne      = "$6$salt$EEXGAjibyFMeVKZQ.hqu21bZxtPAcDsUycKljM8jLB3WNLnS6rQvoVxQYYXX132xHBSnvrJvxwgAJs3leXs5p/"
	hashTwo      = "$5$salt$bccTgAy9IaUk9cnUjKn/k3FMxTZEa49LftxmpJqeW/C"
)

var accountSteps = []step{
	{
		name: "a new user goes before what names it", code: 2,
		manifest: `
- file:
    - /home/una/notes: {content: "hello\n", replace: false, owner: una, group: una, mode: "0640"}
    - /srv/svc: {ensure: directory, owner: svc, group: crew}
- line: [{note: {path: /home/una/notes, line: more}}]
- user:
    - una: {uid: 4001, shell: /bin/bash, comment: "Una, Room 1", groups: [crew, adm], password: "` + hashOne + `", ssh_keys: ["` + keyA + `"]}
    - svc: {system: true, group: crew}
- group: [{crew: {gid: 4100}}]`,
		shows: []string{"+hello", "+more", "+key ssh-ed25519 " + fingerprintA + " a@test", "password, ssh_keys 1", "!" + hashOne},
		after: `is "$(field passwd una 3,5-)" "4001:Una, Room 1:/home/una:/bin/bash"; is "$(id -Gn una)" "una adm crew"
			is "$(field shadow una 2)" '` + hashOne + `'; is "$(field shadow svc 2)" '*'; is "$(id -g svc)" 4100
			[ "$(id -u svc)" -lt 1000 ]; [ ! -e /home/svc ]; [ -e /home/una/.profile ]
			cd /home/una; is "$(stat -c %U:%a .ssh .ssh/authorized_keys notes | xargs)" "una:700 una:600 una:640"`,
	},
	{name: "what is not given stays", manifest: `- user: [{una: {groups: [adm, una]}}, {nobody: {}}]`},
	{
		name: "drift", code: 2,
		before:   `usermod -s /bin/sh -G adm,mail una; cd /home/una/.ssh; chmod 777 .; chown root authorized_keys; echo 'private words' >>authorized_keys`,
		manifest: `- user: [{una: {shell: /bin/bash, comment: "", groups: [crew], ssh_keys: ["` + keyB + `"]}}]`,
		shows:    []string{"shell /bin/sh → /bin/bash", "mode of .ssh 0777 → 0700", "-key ssh-ed25519 " + fingerprintA, "!private words"},
		after: `is "$(id -Gn una)" "una adm mail crew"; is "$(field passwd una 5)" ""; cd /home/una/.ssh
			is "$(cat authorized_keys)" '` + keyB + `'; is "$(stat -c %U:%a . authorized_keys | xargs)" "una:700 una:600"`,
	},
	{
		name: "a pasted file of keys", code: 2,
		manifest: "- user:\n    - una:\n        ssh_keys: |\n          # laptop\n          " + keyA + "\n\n          " + keyB + "\n",
		after:    `is "$(cat /home/una/.ssh/authorized_keys)" '` + keyA + "\n" + keyB + `'`,
	},
	{
		name: "a system without nologin", code: 2, manifest: `- user: [{svc: {shell: /usr/local/sbin/nologin}}]`,
		after: `is "$(field passwd svc 7)" /usr/local/sbin/nologin`,
	},
	{
		name: "only these groups", code: 2, manifest: `- user: [{una: {groups: [adm], only_groups: true}}]`,
		after: `is "$(id -Gn una)" "una adm"`,
	},
	{name: "lock", code: 2, manifest: `- user: [{una: {locked: true}}]`, after: `is "$(field shadow una 2,8)" '!` + hashOne + `:1'`},
	{
		name: "a new password keeps the lock", code: 2, manifest: `- user: [{una: {password: "` + hashTwo + `"}}]`,
		after: `is "$(field shadow una 2,8)" '!` + hashTwo + `:1'`,
	},
	{
		name: "unlock after Red Hat's passwd -l", code: 2, before: `useradd -p '!!` + hashOne + `' twice`,
		manifest: `- user: [{twice: {locked: false}}]`, after: `is "$(field shadow twice 2)" '` + hashOne + `'`,
	},
	{name: "unlock", code: 2, manifest: `- user: [{una: {locked: false}}]`, after: `is "$(field shadow una 2,8)" '` + hashTwo + `:'`},
	{
		name: "keys open an account that never had a password", code: 2, before: "useradd plain",
		manifest: `- user: [{plain: {ssh_keys: ["` + keyA + `"]}}, {shut: {locked: true}}]`,
		after:    `is "$(field shadow plain 2)" '*'; is "$(stat -c %U /home/plain)" plain; is "$(field shadow shut 2,8)" '!*:1'`,
	},
	{
		name: "new ids", code: 2, manifest: "- group: [{crew: {gid: 4101}}]\n- user: [{una: {uid: 4200, group: crew, ssh_keys: []}}]",
		after: `is "$(id -u una):$(id -g una):$(id -g svc)" 4200:4101:4101; is "$(stat -c %u:%s /home/una/.ssh/authorized_keys)" 4200:0`,
	},
	{
		name: "a group goes after its users", code: 2,
		manifest: `
- group: [{crew: {ensure: absent}}, {shut: {ensure: absent}}, {plain: {}}]
- user: [{una: {group: una}}, {svc: {ensure: absent}}, {shut: {ensure: absent, remove_home: true}}, {plain: {ensure: absent}}]`,
		shows: []string{"-home /home/shut"},
		after: `is "$(getent passwd svc shut plain)$(getent group crew shut)" ""; getent group plain; [ ! -e /home/shut ]; [ -e /home/plain ]`,
	},
	{
		name: "a user who returns gets the home back", code: 2, before: "useradd -u 4500 later", manifest: `- user: [{plain: {}}]`,
		after: `is "$(stat -c %U:%G /home/plain)" plain:plain`,
	},
	{
		name: "a free id is none that is declared", code: 2, before: "useradd -u 7000 highest",
		manifest: `
- group: [{any: {}}]
- user: [{first: {}}, {second: {uid: 7001}}, {third: {uid: 7002}}]
- group: [{fixed: {gid: 7001}}, {fixed-too: {gid: 7003}}]`,
		after: `is "$(id -u first) $(id -u second) $(field group fixed 3) $(field group fixed-too 3)" "7003 7001 7001 7003"`,
	},
	{
		name: "nor is a free system id", code: 2,
		before: `printf 'SYS_%sID_MIN 700\nSYS_%sID_MAX 799\n' U U G G >>/etc/login.defs`,
		manifest: `
- group: [{sys-any: {system: true}}]
- user: [{sys-first: {system: true}}, {sys-second: {system: true, uid: 799}}]
- group: [{sys-fixed: {gid: 799}}, {sys-fixed-too: {gid: 797}}]`,
		after: `is "$(field group sys-any 3) $(field passwd sys-first 3,4) $(field passwd sys-second 3,4)" "798 798:796 799:795"`,
	},
	{
		name: "nor is the uid of a home that stayed", code: 2, before: "install -d -o 7050 /home/back",
		manifest: "- user: [{back: {}}, {heir: {uid: 7050}}]", shows: []string{"belongs to uid 7050"}, after: `is "$(id -u heir)" 7050`,
	},
	{
		name: "a line in a file of the skeleton", code: 2, before: "echo skeleton >/etc/skel/.rc",
		manifest: "- user: [{fresh: {}}]\n- line: [{/home/fresh/.rc: {line: more}}]", shows: []string{" skeleton", "+more"},
		after: `is "$(xargs </home/fresh/.rc)" "skeleton more"; is "$(stat -c %U /home/fresh/.rc)" fresh`,
	},
	{
		name: "a file in place of one of the skeleton", code: 2, before: "cd /etc/skel; echo same >.same; echo other >.mode; chmod 640 .mode",
		manifest: `
- user: [{newer: {}}]
- file:
    - /home/newer/.rc: {content: "own\n", owner: newer}
    - /home/newer/.same: {content: "same\n", group: newer}
    - /home/newer/.mode: {mode: "0600"}`,
		shows: []string{"-skeleton", "+own", "mode 0640 → 0600", "1 unchanged"},
	},
	{
		name: "a file outside of the home follows a new uid", code: 2, before: "install -o second /dev/null /srv/outside",
		manifest: "- user: [{second: {uid: 7100}}]\n- file: [{/srv/outside: {owner: second}}]", shows: []string{"owner 7001 → second"},
	},
}

const asBoss = "SUDO_USER=boss"

var refusalSteps = []step{
	{name: "boss", code: 2, manifest: `- user: [{boss: {groups: [sudo], ssh_keys: ["` + keyA + `"]}}]`},
	{name: "root", code: 1, manifest: `- user: [{root: {ensure: absent}}]`, shows: []string{"superuser"}},
	{name: "remove the caller", code: 1, prefix: asBoss, manifest: `- user: [{boss: {ensure: absent}}]`, shows: []string{"refusing to remove boss"}},
	{name: "lock the caller", code: 1, prefix: asBoss, manifest: `- user: [{boss: {locked: true, comment: x}}]`, shows: []string{"refusing to lock"}},
	{name: "no shell", code: 1, prefix: asBoss, manifest: `- user: [{boss: {shell: /bin/false}}]`, shows: []string{"would lose access"}},
	{name: "no key", code: 1, prefix: asBoss, manifest: `- user: [{boss: {ssh_keys: []}}]`, shows: []string{"last key"}},
	{name: "no sudo", code: 1, prefix: asBoss, manifest: `- user: [{boss: {groups: [adm], only_groups: true}}]`, shows: []string{"out of sudo"}},
	{name: "no group sudo", code: 1, prefix: asBoss, manifest: `- group: [{sudo: {ensure: absent}}]`, shows: []string{"would lose access"}},
	{name: "the caller changes its key", code: 2, prefix: asBoss, manifest: `- user: [{boss: {groups: [sudo], only_groups: true, ssh_keys: ["` + keyB + `"]}}]`},
	{
		name: "running processes", code: 1, before: "systemd-run -q --unit busy --service-type exec --uid boss sleep infinity",
		manifest: `- user: [{boss: {ensure: absent}}]`, shows: []string{"still runs pid", "(sleep)", "stays open"}, after: "systemctl stop busy",
	},
	{
		name: "a mount in the home", code: 1, before: "useradd -m web; mkdir /srv/www /home/web/www; touch /srv/www/page; mount --bind /srv/www /home/web/www",
		manifest: `- user: [{web: {ensure: absent, remove_home: true}}]`, shows: []string{"mounted at /home/web/www"}, after: "umount /home/web/www; [ -e /srv/www/page ]",
	},
	{
		name: "a home that is a link", code: 1, before: "mv /home/web /srv/web; ln -s /srv/web /home/web",
		manifest: `- user: [{web: {ensure: absent, remove_home: true}}]`, shows: []string{"it is a link to /srv/web"},
	},
	{
		name: "a dynamic user", code: 1, before: "systemd-run -q --unit passing --service-type exec -p DynamicUser=yes sleep infinity",
		manifest: `- user: [{passing: {}}]`, shows: []string{"DynamicUser"}, after: "systemctl stop passing",
	},
	{name: "primary group", code: 1, manifest: `- group: [{boss: {ensure: absent}}]`, shows: []string{"primary group of boss"}},
	{name: "a uid in use", code: 1, manifest: `- user: [{other: {uid: 1}}]`, shows: []string{"uid 1 belongs to the user daemon"}},
	{name: "a gid in use", code: 1, manifest: `- group: [{other: {gid: 4}}]`, shows: []string{"gid 4 belongs to the group adm"}},
	{name: "no such group", code: 1, manifest: `- user: [{other: {groups: [amd]}}]`, shows: []string{`group "amd" does not exist: declare it`}},
	{name: "no such shell", code: 1, manifest: `- user: [{other: {shell: /bin/bahs}}]`, shows: []string{"/bin/bahs"}},
	{name: "the name of a system group", code: 1, manifest: `- user: [{adm: {}}]`, shows: []string{"a system group named adm"}},
	{
		name: "a home of someone else", code: 1, before: "useradd -d /home/boss guest",
		manifest: `- user: [{guest: {ensure: absent, remove_home: true}}]`, shows: []string{"it belongs to boss"},
	},
	{
		name: "a line among the keys in another home", code: 1, before: "useradd -m -d /srv/git git; mkdir /srv/git/.ssh; echo x >/srv/git/.ssh/authorized_keys",
		manifest: "- user: [{git: {ssh_keys: []}}]\n- line: [{key: {path: /srv/git/.ssh/authorized_keys, line: x}}]", shows: []string{"which line#key edits"},
	},
	{
		name: "a file for the keys in another home", code: 1, shows: []string{"which file#keys declares too"},
		manifest: `
- user: [{git: {ssh_keys: []}}]
- file: [{keys: {path: /srv/git/.ssh/authorized_keys, content: "x\n"}}]`,
	},
	{
		name: "a uid that a later resource frees", code: 1, shows: []string{"or require user#daemon"},
		manifest: `- user: [{other: {uid: 1}}, {daemon: {}}]`,
	},
	{
		name: "a link for the keys", code: 1, before: "echo mine >/tmp/other; runuser -u boss -- ln -sf /tmp/other /home/boss/.ssh/authorized_keys",
		manifest: `- user: [{boss: {ssh_keys: ["` + keyA + `"]}}]`, shows: []string{"refusing to follow"}, after: `is "$(cat /tmp/other)" mine`,
	},
	{
		name: "a link for the directory", code: 1, before: "cd /home/boss; rm -r .ssh; runuser -u boss -- sh -c 'mkdir dot; ln -s dot .ssh'",
		manifest: `- user: [{boss: {ssh_keys: ["` + keyA + `"]}}]`, shows: []string{"refusing to follow"},
	},
	{
		name: "without root", code: 77, prefix: "runuser -u nobody --",
		manifest: "- user: [{other: {}}, {boss: {locked: true}}]\n- group: [{more: {}}]",
		shows:    []string{"changing users needs root", "changing groups needs root", "/etc/shadow"},
	},
}

var directorySteps = []step{
	{
		name: "as declared",
		before: `echo 'far:x:5001:5001::/home/far:/bin/sh' >/var/lib/extrausers/passwd; echo 'far:x:5001:' >/var/lib/extrausers/group
			sed -i -E 's/^(passwd|group):.*/& extrausers/' /etc/nsswitch.conf`,
		manifest: "- user: [{far: {uid: 5001, group: far}}]\n- group: [{far: {}}]",
	},
	{name: "change", code: 1, manifest: `- user: [{far: {shell: /bin/bash}}]`, shows: []string{"directory service"}},
	{name: "remove", code: 1, manifest: "- user: [{far: {ensure: absent}}]", shows: []string{"directory service"}},
	{name: "renumber", code: 1, manifest: "- group: [{far: {gid: 5002}}]", shows: []string{"directory service"}},
	{
		name: "local groups, keys, files and commands", code: 2, before: "echo 'team:x:5100:far' >>/var/lib/extrausers/group; gpasswd -a far mail",
		manifest: `
- user: [{far: {groups: [adm], only_groups: true, ssh_keys: ["` + keyA + `"]}}]
- file: [{/srv/far: {ensure: directory, owner: far, group: team}}]`,
		after: `is "$(id -Gn far)" "far adm team"; is "$(stat -c %U:%G /srv/far /home/far/.ssh/authorized_keys | xargs)" "far:team far:far"
			echo '- exec: [{id: {command: id -G >ids, provider: shell, user: far, cwd: /srv/far}}]' | /share/settle apply --no-state -
			is "$(cat /srv/far/ids)" '5001 4 5100'`,
	},
	{name: "as a primary group", code: 2, manifest: `- user: [{near: {group: far}}]`, after: `is "$(id -g near)" 5001`},
}
