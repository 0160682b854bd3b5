package facts

import (
	"cmp"
	"io/fs"
	"slices"
	"strings"
)

// describeSELinux returns the Ansible fact selinux.
func describeSELinux(root fs.FS, isOn bool) map[string]string {
	if !isOn {
		return map[string]string{"status": "disabled"}
	}
	const unknown = "unknown"
	config := map[string]string{}
	for line := range strings.Lines(readText(root, "etc/selinux/config")) {
		key, text, _ := strings.Cut(strings.TrimSpace(line), "=")
		if words := strings.Fields(text); len(words) > 0 {
			config[key] = cmp.Or(config[key], words[0])
		}
	}
	atBoot := strings.ToLower(config["SELINUX"])
	if !slices.Contains([]string{"enforcing", "permissive", "disabled"}, atBoot) {
		atBoot = unknown
	}
	return map[string]string{
		"status":      "enabled",
		"policyvers":  cmp.Or(readText(root, "sys/fs/selinux/policyvers"), unknown),
		"config_mode": atBoot,
		"mode":        cmp.Or(map[string]string{"0": "permissive", "1": "enforcing"}[readText(root, "sys/fs/selinux/enforce")], unknown),
		"type":        cmp.Or(config["SELINUXTYPE"], "targeted"),
	}
}
