package eval

import (
	"github.com/settle-cm/settle/model"
)

// MayLackKeys reports whether loading goes on without the key of an encrypted file: nothing is going to be applied.
func (e *Env) MayLackKeys() bool { return e.files.MaySkip != nil }

// DecryptSource returns the clear text of the encrypted file that a resource copies. It returns
// false after reporting why it cannot; without a key that is only a note where MayLackKeys holds.
func (e *Env) DecryptSource(f Frame, path model.Value) (string, bool) {
	return e.files.DecryptSource(f.Subject, f.File, f.Dir, path)
}
