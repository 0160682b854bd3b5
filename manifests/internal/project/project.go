// Package project reads the files that a manifest names: files of values, encrypted sources, and the templates of types.
package project

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/templates"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Shipped is the directory that stands for the library in paths. No machine has it.
const Shipped = "/(settle)/types"

var errNoDecrypting = errors.New("decrypting is not possible here")

// Files gives one load its files. Each function may be nil.
type Files struct {
	Read    func(path string) ([]byte, error)  // by the absolute path
	List    func(dir string) ([]string, error) // returns the files below a directory, by their paths in it
	Peek    func(path string) []byte           // reads the beginning of a file
	Decrypt func(path string, data []byte) ([]byte, error)
	MaySkip func(error) bool // reports that loading goes on after this error of Decrypt
	Sink    *entry.Sink

	Sources [][]byte // the ciphertexts that DecryptSource has read

	located map[string]string // where the templates that types name are
}

// DecryptSource returns the clear text of the encrypted file that a resource copies. It returns
// false after reporting why it cannot; without a key that is only a note where MaySkip allows it.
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
		p.Sink.Note(model.Problem{Pos: model.Pos{File: show}, Advice: model.Advice{Message: "it is not checked, because " + err.Error()}})
	case errors.Is(err, fs.ErrNotExist):
		p.Sink.Refuse(s.Problem(path.Pos, fmt.Sprintf("read %s: %v", parse.Quote(path.Text), err), "create it with settle secret edit "+show))
	default:
		p.Sink.Refuse(s.Problem(path.Pos, fmt.Sprintf("decrypt %s: %v", parse.Quote(path.Text), err), model.SuggestionOf(err)))
	}
	return "", false
}

// Open decrypts the data of a file. FILE.age takes the place of a vault, so it also returns the ciphertext that it has used.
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

// FindInFolder returns the path of a template in the folder of a type, "" when it is not there.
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
