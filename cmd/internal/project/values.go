package project

import (
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/manifests"
)

// Values are the variables and other inputs that the command line supplies to manifests.
type Values struct {
	manifests.Inputs
	Files      []string      // the files that the values were read from
	Refused    *exit.Refusal // set if reading them failed
	Identities []string      // the arguments of --identity
	Keys       *encrypted.Keys
	Vault      *vault.Passwords
}

// AllowMissingKey lets a read-only command skip encrypted files that no available key decrypts. It also disables passphrase
// prompts.
func (in *Values) AllowMissingKey() {
	in.MaySkip = encrypted.IsLocked
	if in.Keys != nil {
		in.Keys.StopAsking()
	}
}
