package payload

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/model/secret"
)

// Redactor returns what hides the secrets of a host in the texts that it sends: the host cannot hide those that it has not got.
// With isThorough it also opens the !vault values that nothing reads, which takes milliseconds for each.
func (p *Payload) Redactor(h *hosts.Host, isThorough bool) *secret.Redactor {
	found := p.findInspection(h)
	if found == nil {
		return nil
	}
	key := "" // hosts may share the load, but not the values that it has left out
	if isThorough {
		key = h.Name
	}
	if known, ok := found.redactors.Load(key); ok {
		return known.(*secret.Redactor)
	}
	var values []string
	if found.Manifest != nil && len(found.opened) > 0 {
		values = found.Manifest.SecretValues
	}
	if isThorough {
		values = slices.Concat(values, p.openAll(h, found))
	}
	redactor, _ := secret.New(values) // nothing can hide those that are too short
	found.redactors.Store(key, redactor)
	return redactor
}

// openAll returns the clear text of the !vault values of a host, as far as there are passwords.
func (p *Payload) openAll(h *hosts.Host, found *inspection) (values []string) {
	vaults := h.ListVaultValues()
	for _, v := range found.Encrypted {
		if v.IsInline {
			vaults = append(vaults, string(v.Data))
		}
	}
	if len(vaults) == 0 {
		return nil
	}
	defer p.Terminal()() // a password may be asked for
	p.Vault.Prepare(vaults)
	for _, data := range vaults {
		text, err := p.Vault.Decrypt([]byte(data))
		if err == nil {
			values = append(values, string(text))
		}
	}
	return values
}
