// Package project reads the files that a manifest refers to: variable files, encrypted `source` files, and the templates of
// types. Packages eval and folders call it. Start at Files.
package project

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/templates"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// Shipped is the virtual directory of the types that are built into settle. It does not exist on disk.
const Shipped = "/(settle)/types"

var errNoDecrypting = errors.New("decrypting is not possible here")

// Files provides file access for one load of a manifest. Each function may be nil.
type Files struct {
	Read    func(path string) ([]byte, error)  // takes an absolute path
	List    func(dir string) ([]string, error) // returns the relative paths of the files below dir
	Peek    func(path string) []byte           // reads the beginning of a file
	Decrypt func(path string, data []byte) ([]byte, error)
	MaySkip func(error) bool // reports whether loading may continue after this Decrypt error
	Sink    *entry.Sink

	Sources [][]byte // the ciphertexts that DecryptSource has read

	located map[string]string // cached results of FindInFolder
}

// DecryptSource returns the plaintext of an encrypted `source` file. On failure it reports an error, or only a note if
// MaySkip accepts the error, and returns false.
func (p *Files) DecryptSource(s entry.Subject, by *parse.File, dir string, path model.Value) (string, bool) {
	abs, show := templates.Locate(by, dir, path.Text)
	data, err := []byte(nil), errNoDecrypting
	if p.Read != nil && p.Decrypt != nil {
		data, err = p.Read(abs)
		if err == nil {
			var ciphertext []byte
			ciphertext, data, err = p.Open(abs, data)
			p.Sources = append(p.Sources, ciphertext)
		}
	}
	switch {
	case err == nil:
		return string(data), true
	case p.MaySkip != nil && p.MaySkip(err):
		p.Sink.Note(model.Problem{File: show, Message: "it is not checked, because " + err.Error()})
	case errors.Is(err, fs.ErrNotExist):
		p.Sink.Refuse(s.Problem(path.Pos, fmt.Sprintf("read %s: %v", parse.Quote(path.Text), err), "create it with settle secret edit "+shelltext.Quote(show)))
	default:
		p.Sink.Refuse(s.Problem(path.Pos, fmt.Sprintf("decrypt %s: %v", parse.Quote(path.Text), err), model.SuggestionOf(err)))
	}
	return "", false
}

// Open decrypts a file's data. If the data is an Ansible vault and FILE.age exists, it decrypts that file instead, so it
// also returns the ciphertext that it used.
func (p *Files) Open(abs string, data []byte) (ciphertext, text []byte, err error) {
	if p.Decrypt == nil {
		return data, nil, errNoDecrypting
	}
	if outside.IsVault(data) {
		if other, err := p.Read(abs + outside.EncryptedExtension); err == nil {
			data = other
		}
	}
	text, err = p.Decrypt(abs, data)
	return data, text, err
}

// FindInFolder looks for a template in dir and in dir/templates. It returns the path relative to dir, or "".
func (p *Files) FindInFolder(dir, path string) string {
	found, known := p.located[dir+"\x00"+path]
	for _, inside := range []string{path, filepath.Join("templates", path)} {
		if known || found != "" {
			break
		}
		if _, err := p.Read(filepath.Join(dir, inside)); !errors.Is(err, fs.ErrNotExist) {
			found = inside
		}
	}
	p.located = entry.Put(p.located, dir+"\x00"+path, found)
	return found
}
