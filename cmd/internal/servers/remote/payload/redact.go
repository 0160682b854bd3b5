package payload

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/model/secret"
)

// Redactor returns a redactor for h's output, because a host cannot redact secrets that it never received. If isThorough is
// set, it also decrypts unused !vault values, which takes milliseconds each.
func (p *Payload) Redactor(h *hosts.Host, isThorough bool) *secret.Redactor {
	found := p.findInspection(h)
	if found == nil {
		return nil
	}
	key := "" // hosts may share a load, but their unused secrets differ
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
	redactor, _ := secret.New(values) // secrets that are too short cannot be redacted
	found.redactors.Store(key, redactor)
	return redactor
}

// openAll returns the plaintext of every !vault value of h that can be decrypted.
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
	defer p.Terminal()() // decrypting may prompt for a password
	p.Vault.Prepare(vaults)
	for _, data := range vaults {
		text, err := p.Vault.Decrypt([]byte(data))
		if err == nil {
			values = append(values, string(text))
		}
	}
	return values
}
