package provision

import "github.com/settle-cm/settle/model"

// properties lists the properties of a provision beside the common ones. The
// loader, the schema, explain and the reference page are made from it.
var properties = []model.Property{
	{Name: "helper", Kind: model.CommandLine, Meaning: "the helper program: it reads the description of the server as JSON on standard input, and writes its configuration as JSON to standard output. No shell reads this command", Example: "/usr/local/bin/helper --site london"},
	{Name: "helper_on", Kind: model.Choice, Choices: []string{"host", "controller"}, Default: "host", Meaning: "where the helper runs and the token is signed in a run over ssh; controller is the machine where you start settle, and excludes environment", Example: "controller",
		More: `With controller, your machine has to evaluate the resource's name, its conditions, tags, tries, helper_on, helper, identity, features, timeout, sensitive, pause_file, upgrade_optional, cert_deny_list, server_jwt_validity, jwt_verify, jwt_signing_key and jwt_signing_token. So these cannot use a host's facts or environment, a hierarchy on facts, or a secret behind a passphrase. The manifest cannot include a file from the host's disk, and no fact may decide whether the resource's file is included.

timeout does not count the wait for other hosts. A host stops waiting after 30 seconds without a heartbeat from the controller.

The controller refuses a request with other features, with a provisioning.jwt that jwt_verify rejects, with an RSA key above 16,384 bits, or of more than 4 MiB. Of a reply with defer or shutdown, the host gets only that key, msg, and the warnings that name ignored keys.

--report metrics=FILE has the choria_provisioner_* series of each host, with the label host. The counters are in the host's state.`},
	{Name: "identity", Kind: model.Line, Default: "the name", Meaning: "the identity of the server, usually its full host name", Example: "node1.example.net"},
	{Name: "timeout", Kind: model.Duration, Default: "10s for the helper, 5m for other commands", Meaning: "time limit for each call of the helper and for every other command of the resource; 0 is no limit", Example: "30s"},
	{Name: "environment", Kind: model.Environment, Meaning: "environment variables for the helper and the other commands of the resource, in addition to settle's own; values are not expanded", Example: "{CA_URL: https://ca.example.net}"},
	{Name: "site", Kind: model.Line, Meaning: "the value of the site label in metrics", Example: "london"},
	{Name: "features", Kind: model.Lines, Meaning: "optional features: pki (sends a certificate request to the helper), ed25519 (creates a signed server token; includes jwt), jwt (verifies provisioning.jwt), upgrades", Example: "[pki, upgrades]"},
	{Name: "directory", Kind: model.Line, Path: true, Default: "/etc/choria", Meaning: "directory of the server's files; relative paths of this type start at the manifest's directory", Example: "/etc/choria"},
	{Name: "config_file", Kind: model.Line, Path: true, Default: "server.conf in directory", Meaning: "the server's configuration file; a file resource may declare its content only with replace: false", Example: "/etc/choria/server.conf",
		More: `Choria reads policies beside its configuration, so settle refuses a reply with policies unless this file is in directory.`},
	{Name: "ssldir", Kind: model.Line, Path: true, Default: "ssl in directory", Meaning: "directory of private.pem, csr.pem, certificate.pem and ca.pem. With the feature pki, settle sends this path to the helper. Otherwise the helper may choose another directory", Example: "/etc/choria/ssl",
		More: `If you declare ssldir and the reply names another directory, settle refuses to overwrite a key there that the resource did not write.`},
	{Name: "owner", Kind: model.Line, Default: "the user who runs settle", Meaning: "owner of the written files, by name or number", Example: "choria",
		More: `Each new directory also belongs to owner. settle changes the owner of an existing directory only if owner cannot enter it, and only for ssldir or its default, a policy directory, or a directory that the reply names and that has nothing but the server's credentials.`},
	{Name: "group", Kind: model.Line, Default: "as the system sets it", Meaning: "group of the written files, by name or number", Example: "choria"},
	{Name: "jwt", Kind: model.Line, Path: true, Default: "provisioning.jwt in directory", Meaning: "the provisioning token of the server", Example: "/etc/choria/provisioning.jwt"},
	{Name: "jwt_verify", Kind: model.Line, Meaning: "the public key that verifies the token: a PEM or hex file, or the key itself in hex", Example: "/etc/settle/provisioning.pem"},
	{Name: "jwt_signing_key", Kind: model.Line, Path: true, Meaning: "file with the hex seed that signs the server's token (ed25519); keep it off the servers", Example: "/etc/settle/issuer.seed"},
	{Name: "jwt_signing_token", Kind: model.Line, Path: true, Meaning: "file with the token of the signer that jwt_signing_key belongs to, when the signer is part of an issuer's chain", Example: "/etc/settle/signer.jwt"},
	{Name: "server_jwt_validity", Kind: model.Duration, Default: "365d", Meaning: "validity of server tokens, unless the helper sets one", Example: "90d"},
	{Name: "cert_deny_list", Kind: model.Lines, Default: `\.privileged.mcollective$, \.privileged.choria$, \.mcollective$ and \.choria$`, Meaning: "regular expressions of certificate names that settle never requests; a list replaces the default", Example: `['\.mcollective$', '\.choria$']`},
	{Name: "inventory", Kind: model.AnyValue, Meaning: "the inventory that the helper gets: agents, classes, collectives, data_plugins, facts, machines, main_collective, upgradable and version, or only the facts", Example: "{facts: {rack: 12}}"},
	{Name: "inventory_file", Kind: model.Line, Path: true, Meaning: "a JSON file with the inventory", Example: "/var/lib/facts.json"},
	{Name: "inventory_command", Kind: model.CommandLine, Default: "facts of this machine, gathered once per run", Meaning: "a command that prints the inventory as JSON", Example: "facter --json"},
	{Name: "version", Kind: model.Line, Meaning: "version of the running server, for the inventory and for upgrades", Example: "0.30.0"},
	{Name: "version_command", Kind: model.CommandLine, Meaning: "a command that prints the version of the server", Example: "choria --version"},
	{Name: "on_shutdown", Kind: model.CommandLine, Meaning: "command to run when the helper answers shutdown; it runs once, until the helper answers something else. Without it, that answer fails the resource", Example: "systemctl disable --now choria-server"},
	{Name: "on_upgrade", Kind: model.CommandLine, Meaning: "command to run when the helper requests another version, which is in SETTLE_UPGRADE_VERSION; afterwards version_command must print that version", Example: "/usr/local/sbin/upgrade-choria",
		More: `settle compares versions as rpm does, so 0:0.30.0 equals 0.30.0.`},
	{Name: "upgrade_optional", Kind: model.Bool, Default: "false", Meaning: "treat a failed upgrade as a warning, and apply the rest of the reply", Example: "true"},
	{Name: "pause_file", Kind: model.Line, Path: true, Meaning: "while this file exists, the resource fails without calling the helper", Example: "/etc/settle/paused"},
	{Name: "creates", Kind: model.Lines, Path: true, Meaning: "do not call the helper when all of these paths exist; relative paths start at the manifest's directory", Example: "/etc/choria/server.conf"},
	{Name: "onlyif", Kind: model.CommandLines, Meaning: "call the helper only if every one of these commands exits 0", Example: "test -e /etc/choria"},
	{Name: "unless", Kind: model.CommandLines, Meaning: "call the helper only if none of these commands exits 0", Example: "test -e /etc/choria/keep"},
	{Name: "refreshonly", Kind: model.Bool, Default: "false", Meaning: "call the helper only when a resource that it subscribes to changed", Example: "true"},
}
