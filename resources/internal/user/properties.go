package user

import "github.com/settle-cm/settle/model"

var properties = []model.Property{
	{Name: "user", Kind: model.Line, Default: "the name", Meaning: "the name of the account", Example: "deploy"},
	{
		Name: "ensure", Kind: model.Choice, Choices: []string{"present", "absent"}, Default: "present", Example: "absent",
		Meaning: "whether the account must exist",
		More:    "settle refuses to remove root, the user who runs it through sudo, and a user with running processes.",
	},
	{
		Name: "uid", Kind: model.Int, Default: "unchanged; new users: a free one", Example: "2000",
		Meaning: "its number. When it changes, files outside of the home keep the old one",
	},
	{Name: "system", Kind: model.Bool, Default: "false", Meaning: "give a new user a uid from the range for services, and no home", Example: "true"},
	{
		Name: "group", Kind: model.Line, Default: "unchanged; new users: a group of their name", Example: "www-data",
		Meaning: "the primary group, by name or number",
	},
	{Name: "groups", Kind: model.Lines, Adds: true, ExactIf: "only_groups", Meaning: "the user is a member of at least these groups", Example: "[sudo, adm]"},
	{Name: "only_groups", Kind: model.Bool, Default: "false", Meaning: "take the user out of every local group that is not in groups", Example: "true"},
	{Name: "shell", Kind: model.Line, Default: "unchanged; new users: as useradd sets it", Meaning: "the login shell, which has to exist", Example: "/bin/bash"},
	{Name: "home", Kind: model.Line, Default: "unchanged; new users: as useradd sets it", Meaning: "the home directory. A change moves no files", Example: "/var/lib/shop"},
	{
		Name: "create_home", Kind: model.Bool, Default: "true, unless system is set without ssh_keys", Example: "true",
		Meaning: "create a missing home",
		More:    "A new user gets the files of /etc/skel. The missing home of an existing user is created empty, and only if create_home, home or ssh_keys is given.",
	},
	{Name: "comment", Kind: model.Text, Default: "unchanged", Meaning: "the full name, or a description", Example: "Deployments"},
	{
		Name: "password", Kind: model.Line, Secret: true, Default: "unchanged; new users: none", Example: `"*"`,
		Meaning: `the hash of the password, as openssl passwd -6 prints it, or "*" for no password. It is never shown`,
		More:    "A user without a password can log in with a key, and a new one gets no maximum password age. A new hash leaves a locked account locked.",
	},
	{
		Name: "locked", Kind: model.Bool, Default: "unchanged", Example: "true",
		Meaning: "true ends logins with a password and with a key, and false allows them again",
		More:    "true locks the password and lets the account expire, which also stops its cron jobs. Open sessions go on. false also drops an expiry date that has passed.",
	},
	{
		Name: "ssh_keys", Kind: model.Texts, Default: "unchanged", Example: "[]",
		Meaning: "exactly these lines are in .ssh/authorized_keys of the home; [] revokes all keys",
		More:    "Each is the line of a .pub file, with options in front if you need them. A text of several lines is read as an authorized_keys file. The plan shows each key that comes or goes by its fingerprint. The directory gets mode 0700 and the file 0600, and both belong to the user. If one of them is a link, the resource fails. settle warns when sshd would ignore the keys, or accepts others from authorized_keys2.",
	},
	{Name: "remove_home", Kind: model.Bool, Default: "false", Meaning: "with ensure: absent, remove the home and the mail spool together with the account. A home that is a link or has a mount in it is a failure that changes nothing", Example: "true"},
}
