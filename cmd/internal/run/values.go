package run

import (
	"errors"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/manifests"
)

// Values are the values that the command line gives to its manifests.
type Values struct {
	manifests.Inputs
	Files   []string      // that were read for them
	Refused *exit.Refusal // set when they cannot be read
	Keys    *encrypted.Keys
}

// AllowMissingKey lets a command that changes nothing go on without the values of a file that
// no key opens. Such a command asks for no passphrase.
func (in *Values) AllowMissingKey() {
	in.MaySkip = func(err error) bool { return errors.Is(err, encrypted.ErrNoKey) }
	if in.Keys != nil {
		in.Keys.StopAsking()
	}
}
