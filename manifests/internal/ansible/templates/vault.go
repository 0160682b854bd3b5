package templates

import (
	"errors"
	"fmt"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/lookups"
	"github.com/settle-cm/settle/model"
)

var (
	// errEncrypted rejects an encrypted file in include, import and extends, where Ansible would use the ciphertext.
	errEncrypted = errors.New("an included template cannot be encrypted: read it with lookup('template', …)")
	errLocked    = errors.New("its key is missing")
)

// decrypt returns a file's plaintext. If the key is missing, it returns errLocked and suppresses further errors of this
// rendering.
func (r *rendering) decrypt(f lookups.File) (string, error) {
	r.set.encrypted = entry.Put(r.set.encrypted, r.Project.Show(f.Path), true)
	text, ok, err := r.Project.Decrypt(f)
	if !ok && err == nil {
		r.unknown = true
		return "", errLocked
	}
	return text, err
}

// readOwn reads the resource's own template, and decrypts it if it is an Ansible vault. On failure it returns a nil file
// and any errors.
func (r *rendering) readOwn() (file *jinja.File, isVault bool, problems model.Problems) {
	file, err := r.read(r.Path.Text)
	if err == nil {
		return file, false, nil
	}
	if !errors.Is(err, errEncrypted) {
		return nil, false, model.Problems{Unread(r.Subject, r.Path, err, func(path string) bool {
			abs, _ := Locate(r.File, r.Dir, path)
			_, err := r.ReadFile(abs)
			return err == nil
		})}
	}
	abs, _ := Locate(r.File, r.Dir, r.Path.Text)
	data, _ := r.ReadFile(abs) // r.read just read this file successfully
	text, err := r.decrypt(lookups.File{Path: abs, Data: data})
	switch {
	case err == nil:
		r.tracker.Short = true // any part of the output may be a secret, so mark it sensitive
		return r.parseFound(abs, text, false), true, nil
	case errors.Is(err, errLocked):
		return nil, true, nil
	}
	advice := model.AdviceOf(err)
	return nil, true, model.Problems{r.Problem(r.Path.Pos, fmt.Sprintf("decrypt %q: %s", r.Path.Text, advice.Message), advice.Suggestion)}
}
