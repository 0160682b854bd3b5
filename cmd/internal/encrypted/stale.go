package encrypted

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"os"
	"slices"
	"strings"

	"filippo.io/age"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/model"
)

// listStanza is the type of a stanza with a digest of all recipients. The stanza of an age key does not
// name the key, so without it a header cannot tell that one such key has replaced another. age skips it.
// A second argument is Recipients.place, so that a copy of the file does not follow the list above another directory.
const listStanza = "settle-recipients"

// digest returns a digest of the keys, whatever their order and their comments are.
func (r Recipients) digest() string {
	return digestLines(slices.Compact(slices.Sorted(slices.Values(r.keys))))
}

func digestLines(lines []string) string {
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return base64.RawStdEncoding.EncodeToString(sum[:16])
}

// marked is a recipient that adds the listStanza to its own.
type marked struct {
	age.Recipient
	digest string
	place  string
}

// WrapWithLabels implements age.RecipientWithLabels.
func (m marked) WrapWithLabels(fileKey []byte) (stanzas []*age.Stanza, labels []string, err error) {
	if labelled, ok := m.Recipient.(age.RecipientWithLabels); ok {
		stanzas, labels, err = labelled.WrapWithLabels(fileKey)
	} else {
		stanzas, err = m.Wrap(fileKey)
	}
	mark := &age.Stanza{Type: listStanza, Args: []string{m.digest}}
	if m.place != "" {
		mark.Args = append(mark.Args, m.place)
	}
	return append(stanzas, mark), labels, err
}

// header is an age.Identity that opens nothing, and keeps the stanzas that it is shown.
type header struct {
	digest string   // of the listStanza, "" without one
	place  string   // the same
	keys   []string // for each recipient its type, and for an ssh key its fingerprint; sorted
}

// Unwrap implements age.Identity.
func (h *header) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	for _, s := range stanzas {
		switch {
		case len(s.Args) == 0, strings.HasSuffix(s.Type, "-grease"): // rage adds random stanzas
		case s.Type == listStanza:
			h.digest, h.place = s.Args[0], strings.Join(s.Args[1:], " ")
		case !strings.HasPrefix(s.Type, "ssh-"):
			h.keys = append(h.keys, s.Type)
		case !slices.Contains(h.keys, s.Type+" "+s.Args[0]):
			h.keys = append(h.keys, s.Type+" "+s.Args[0])
		}
	}
	slices.Sort(h.keys)
	return nil, age.ErrIncorrectIdentity
}

func readHeader(data []byte) (h header) {
	source, _ := removeArmor(data)                  // a damaged file has no keys
	_, _ = age.Decrypt(bytes.NewReader(source), &h) // it always fails
	return h
}

// IsStale reports whether a file is encrypted for other keys than the recipients. It needs no private key.
func (r Recipients) IsStale(data []byte) bool {
	was := readHeader(data)
	if len(was.keys) == 0 || was.digest != "" {
		return was.digest != "" && was.digest != r.digest()
	}
	sample, err := Encrypt(nil, r)
	return err == nil && !slices.Equal(was.keys, readHeader(sample).keys)
}

// NoteStale returns a note for each encrypted file that other keys open than its list of recipients has, as
// after a merge. A path that ends with a slash stands for the files below it.
func NoteStale(paths []string) (notes []model.Problem) {
	var files []string
	for _, path := range paths {
		if strings.HasSuffix(path, "/") {
			below, _, _ := List(path) // most directories have none
			files = append(files, below...)
		} else if strings.HasSuffix(path, Extension) {
			files = append(files, path)
		}
	}
	slices.Sort(files)
	for _, file := range slices.Compact(files) {
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() { // a pipe was read to its end
			continue
		}
		to, err := ReadRecipients(file)
		if err != nil { // only settle secret needs the list
			continue
		}
		if data, err := bounded.ReadFile(file, bounded.Data); err == nil && to.IsStale(data) {
			notes = append(notes, model.Problem{Pos: model.Pos{File: file}, Note: true, Advice: model.Advice{
				Message:    "it is encrypted for other keys than those in " + to.Path,
				Suggestion: "run settle secret rekey " + file + ", and change the secrets that a removed key could read",
			}})
		}
	}
	return notes
}
