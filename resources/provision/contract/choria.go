package contract

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/packages/rpm"
)

// provisionKey is the configuration key by which a Choria server provisions itself.
const provisionKey = "plugin.choria.server.provision"

// booleans are the configuration keys that Choria reads as booleans. It takes any
// other value for false, without a warning.
var booleans = []string{
	"activate_agents", "color", "daemonize", "direct_addressing", "registration_splay", "rpcaudit", "rpcauthorization",
	"soft_shutdown", "threaded",
	"plugin.choria.broker_discovery", "plugin.choria.broker_federation", "plugin.choria.broker_network",
	"plugin.choria.discovery.broadcast.windowed_timeout", "plugin.choria.executor.enabled",
	"plugin.choria.discovery_proxy", "plugin.choria.legacy_lifecycle_format",
	"plugin.choria.network.client_anon_tls", "plugin.choria.network.client_tls_force_required",
	"plugin.choria.network.deny_server_connections", "plugin.choria.randomize_middleware_hosts",
	"plugin.choria.registration.file_content.compression", "plugin.choria.require_client_filter", "plugin.choria.use_srv",
	"plugin.choria.network.provisioning.provisioner_without_token", "plugin.choria.network.stream.manage_streams",
	"plugin.choria.registration.inventory_content.compression", "plugin.choria.security.request_signer.service",
	"plugin.choria.server.provision.allow_update",
	"plugin.machines.download", "plugin.machines.purge", "plugin.nats.ngs", "plugin.scout.agent_disabled",
	"plugin.security.always_overwrite_cache", "plugin.security.certmanager.replace", "plugin.security.choria.sign_replies",
	"plugin.security.client_anon_tls", "plugin.security.server_anon_tls", "plugin.security.support_legacy_certificates",
}

// isTrue and isFalse read a boolean as Choria does.
func isTrue(value string) bool { return oneOf(value, "1", "yes", "true", "y", "t") }

func isFalse(value string) bool { return oneOf(value, "0", "no", "false", "n", "f") }

func oneOf(value string, words ...string) bool {
	return slices.Contains(words, strings.ToLower(strings.TrimSpace(value)))
}

// HasVersion reports whether the running version is the wanted version. Choria Provisioner compares them by rpm's rules, so
// 0:0.30.0 equals 0.30.0. running is "" if it is not known.
func HasVersion(running, wanted string) bool {
	return running != "" && rpm.Compare(running, wanted) == 0
}
