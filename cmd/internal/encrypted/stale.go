package encrypted

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"os"
	"slices"
	"strings"

	"filippo.io/age"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
	"github.com/settle-cm/settle/providers/bounded"
)

// listStanza is the type of the extra stanza (age header entry) in which settle stores a digest of all recipients. The
// header does not identify age public keys, so without the digest a replaced key could not be detected. age itself ignores
// this stanza.
//
// The optional second argument is Recipients.place. It stops a file that was copied to another directory from adopting the
// recipients list of its new parent directories.
const listStanza = "settle-recipients"

// digest returns a digest of the keys that ignores their order and comments.
func (r Recipients) digest() string {
	return digestLines(slices.Compact(slices.Sorted(slices.Values(r.keys))))
}

func digestLines(lines []string) string {
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return base64.RawStdEncoding.EncodeToString(sum[:16])
}

// marked wraps a recipient so that it also writes listStanza to the file header.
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

// header is a fake age.Identity that decrypts nothing and only records the stanzas in a file's header.
type header struct {
	digest string   // recipients digest from listStanza; "" if absent
	place  string   // Recipients.place from listStanza; "" if absent
	keys   []string // each recipient's key type, plus the fingerprint for ssh keys; sorted
}

// Unwrap implements age.Identity.
func (h *header) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	for _, s := range stanzas {
		switch {
		case len(s.Args) == 0, strings.HasSuffix(s.Type, "-grease"): // rage, the Rust age, adds random stanzas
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
	source, _ := removeArmor(data)                  // a damaged file yields an empty header
	_, _ = age.Decrypt(bytes.NewReader(source), &h) // always fails; called only to fill h
	return h
}

// IsStale reports whether data is encrypted for a different set of keys than r. It needs no private key.
func (r Recipients) IsStale(data []byte) bool {
	was := readHeader(data)
	if len(was.keys) == 0 || was.digest != "" {
		return was.digest != "" && was.digest != r.digest()
	}
	sample, err := Encrypt(nil, r)
	return err == nil && !slices.Equal(was.keys, readHeader(sample).keys)
}

// NoteStale returns a note for each file whose encryption keys differ from its recipients list, as can happen after a git
// merge. A path that ends in a slash means all files under that directory.
func NoteStale(paths []string) (notes []model.Problem) {
	var files []string
	for _, path := range paths {
		if strings.HasSuffix(path, "/") {
			below, _, _ := List(path) // fails if there are no encrypted files, which is common
			files = append(files, below...)
		} else if strings.HasSuffix(path, Extension) {
			files = append(files, path)
		}
	}
	slices.Sort(files)
	for _, file := range slices.Compact(files) {
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() { // a pipe cannot be read twice
			continue
		}
		to, err := ReadRecipients(file)
		if err != nil { // not an error here: only `settle secret` requires the list
			continue
		}
		if data, err := bounded.ReadFile(file, bounded.Data); err == nil && to.IsStale(data) {
			notes = append(notes, model.Problem{
				File: file, Note: true,
				Message:    "it is encrypted for other keys than those in " + to.Path,
				Suggestion: "run settle secret rekey " + shelltext.Quote(file) + ", and change the secrets that a removed key could read",
			})
		}
	}
	return notes
}
