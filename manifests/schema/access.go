package schema

import "github.com/settle-cm/settle/model"

// AccessProperties are the keys allowed under `access`.
var AccessProperties = []model.Property{
	{Name: "admins", Kind: model.Lines, Meaning: "the users who must be able to log in over ssh and become root", Example: "[ana, ben]"},
	{
		Name: "from", Kind: model.Lines, Default: model.DefaultAccessFrom + ", which stands for the internet",
		Meaning: "the IP addresses and networks from which the admins log in", Example: "[203.0.113.10]",
	},
	{Name: "login", Kind: model.Bool, Default: "true", Meaning: "log in with a one-time key, which tests PAM, the shell and sudo", Example: "false"},
	{
		Name: "others", Kind: model.Lines, Example: "[deploy]",
		Meaning: "the further accounts that may become root over ssh, root itself included; with this key, even empty, settle tests that no other can",
	},
	{Name: "only_from", Kind: model.Bool, Default: "false", Meaning: "also test that the firewall closes sshd to the addresses that from lacks", Example: "true"},
}
