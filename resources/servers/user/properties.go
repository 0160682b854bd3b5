package user

import "github.com/settle-cm/settle/model"

var properties = []model.Property{
	{Name: "user", Kind: model.Line, Default: "the name", Meaning: "the name of the account", Example: "deploy"},
	{
		Name: "ensure", Kind: model.Choice, Choices: []string{"present", "absent"}, Default: "present", Example: "absent",
		Meaning: "whether the account must exist",
		More:    "settle refuses to remove root, the user who runs it through sudo, and a user with running processes. Running processes also prevent a change of uid or home. A group with ensure: absent is removed after the users are applied.",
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
		Name: "create_home", Kind: model.Bool, Default: "true, unless system is set without ssh_keys and ssh_key_pair", Example: "true",
		Meaning: "create a missing home",
		More:    "A new user gets the files of /etc/skel. The missing home of an existing user is created empty, and only if create_home, home, ssh_keys or ssh_key_pair is given.",
	},
	{Name: "comment", Kind: model.Text, Default: "unchanged", Meaning: "the full name, or a description", Example: "Deployments"},
	{
		Name: "password", Kind: model.Line, Secret: true, Default: "unchanged; new users: none", Example: `"*"`,
		Meaning: `the hash of the password, as openssl passwd -6 prints it, or "*" for no password. It is never shown`,
		More:    "A user without a password can log in with a key, and a new one gets no maximum password age. A new hash leaves a locked account locked.",
	},
	{Name: "password_min_days", Kind: model.Int, Default: "unchanged", Meaning: "days before the user may change a new password; -1 for none", Example: "1"},
	{
		Name: "password_max_days", Kind: model.Int, Default: "unchanged", Example: "365",
		Meaning: "days after which the user must change the password; -1 for never",
		More:    "The days count from the last change of the password, or from today if the account has no such date. An expired password also stops commands over ssh with a key, and cron jobs. The plan warns when the password is already too old, or the account has none. Leave password out, or settle sets the declared hash again after the user has changed it.",
	},
	{Name: "password_warn_days", Kind: model.Int, Default: "unchanged", Meaning: "days before the password expires on which a login warns; -1 for none", Example: "7"},
	{Name: "password_inactive_days", Kind: model.Int, Default: "unchanged", Meaning: "days after the password has expired until the user can no longer log in to change it; -1 for never", Example: "30"},
	{
		Name: "locked", Kind: model.Bool, Default: "unchanged", Example: "true",
		Meaning: "true ends logins with a password and with a key, and false allows them again",
		More:    "true locks the password and lets the account expire, which also stops its cron jobs. Open sessions go on. false also drops an expiry date that has passed.",
	},
	{
		Name: "ssh_keys", Kind: model.Texts, Default: "unchanged", Example: "[]",
		Meaning: "exactly these lines are in .ssh/authorized_keys of the home; [] revokes all keys",
		More:    "Each is the line of a .pub file, with options in front if you need them. A text of several lines is read as an authorized_keys file. The plan shows each key that comes or goes by its fingerprint. The directory gets mode 0700 and the file 0600, and both belong to the user. If one of them is a link, the resource fails, but locked: true still locks the account. The user is unmet if sshd would ignore the keys, or accepts others from authorized_keys2.",
	},
	{
		Name: "ssh_key_pair", Kind: model.Choice, Choices: []string{"ed25519", "ecdsa", "rsa"}, Example: "ed25519",
		Meaning: "the user has a key of this type to log in elsewhere: .ssh/id_TYPE and .ssh/id_TYPE.pub in the home",
		More:    "ssh-keygen makes a missing pair, without a passphrase. settle accepts a pair that is there, and never shows, replaces or prunes the private key. A missing public key is derived from it. A fact with file reads the public key, and waits for the user; set home if it is not /home/NAME.",
	},
	{Name: "remove_home", Kind: model.Bool, Default: "false", Meaning: "with ensure: absent, remove the home and the mail spool together with the account. A home that is a link or has a mount in it is a failure that changes nothing", Example: "true"},
}
