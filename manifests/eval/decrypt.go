package eval

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/settle-cm/settle/manifests/internal/templates"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// MayLackKeys reports whether loading goes on without the key of an encrypted file: nothing is going to be applied.
func (e *Env) MayLackKeys() bool { return e.maySkip != nil }

// DecryptSource returns the clear text of the encrypted file that a resource copies. It returns
// false after reporting why it cannot; without a key that is only a note where MayLackKeys holds.
func (e *Env) DecryptSource(f Frame, path model.Value) (string, bool) {
	abs, show := templates.Locate(f.File, f.Dir, path.Text)
	data, err := []byte(nil), errors.New("decrypting is not possible here")
	if e.readFile != nil && e.decrypt != nil {
		if data, err = e.readFile(abs); err == nil {
			data, err = e.decrypt(abs, data)
		}
	}
	switch {
	case err == nil:
		return string(data), true
	case e.MayLackKeys() && e.maySkip(err):
		e.sink.Note(model.Problem{Pos: model.Pos{File: show}, Advice: model.Advice{Message: "it is not checked, because " + err.Error()}})
	case errors.Is(err, fs.ErrNotExist):
		e.sink.Refuse(f.Problem(path.Pos, fmt.Sprintf("read %s: %v", parse.Quote(path.Text), err), "create it with settle secret edit "+show))
	default:
		e.sink.Refuse(f.Problem(path.Pos, fmt.Sprintf("decrypt %s: %v", parse.Quote(path.Text), err), model.SuggestionOf(err)))
	}
	return "", false
}
