package operator

import (
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/manifests/outside"
)

// FindVaultPasswords returns the vault password sources from the environment and ansible.cfg. sources are the --hosts
// files.
func FindVaultPasswords(manifest string, sources []string) (d vault.Defaults) {
	head := peekHead(manifest)
	config, _ := ansiblecfg.Find(manifest, slices.Concat(sources, head.Hosts)) // errors are reported when the inventory is read
	ids, file := config.VaultIdentities, config.VaultPasswordFile
	if config.AskVaultPass {
		ids = append(slices.Clip(ids), vault.Prompt)
	}
	if file != "" {
		ids = slices.Concat([]string{"@" + file}, ids)
	}
	if path := os.Getenv("ANSIBLE_VAULT_PASSWORD_FILE"); path != "" {
		d.IDs = append(d.IDs, "@"+path)
	}
	for id := range strings.SplitSeq(os.Getenv("ANSIBLE_VAULT_IDENTITY_LIST"), ",") {
		if id = strings.TrimSpace(id); id != "" {
			d.IDs = append(d.IDs, id)
		}
	}
	d.IDs = append(d.IDs, ids...)
	d.Sudo = config.BecomePasswordFile.Text
	if head.Ansible != "" {
		d.Identity = config.VaultIdentity.Text
	}
	d.HasUnreadIdentity = d.Identity != config.VaultIdentity.Text
	return d
}

// FindManaged returns the ansible_managed setting from the manifest's ansible.cfg.
func FindManaged(manifest string) outside.Managed {
	config, err := ansiblecfg.Find(manifest, peekHead(manifest).Hosts)
	if err != nil {
		return outside.Managed{Problem: err.Error()}
	}
	return config.Managed
}

// noteVaults prints notes about undecrypted vaults, for commands that do not validate the inventory.
func (c *Command) noteVaults(selected []hosts.Host) {
	if c.Payload.IsLenient || c.Format != "" && c.Publish.Mode != mode.Render {
		_, _ = c.warn(hosts.NoteVaults(selected), false) // cannot fail when isStrict is false
	}
}
