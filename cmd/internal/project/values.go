package project

import (
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/manifests"
)

// Values are the values that the command line gives to its manifests.
type Values struct {
	manifests.Inputs
	Files      []string      // that were read for them
	Refused    *exit.Refusal // set when they cannot be read
	Identities []string      // of --identity
	Keys       *encrypted.Keys
	Vault      *vault.Passwords
}

// AllowMissingKey lets a command that changes nothing go on without the values of a file that
// no key opens. Such a command asks for no passphrase.
func (in *Values) AllowMissingKey() {
	in.MaySkip = encrypted.IsLocked
	if in.Keys != nil {
		in.Keys.StopAsking()
	}
}
