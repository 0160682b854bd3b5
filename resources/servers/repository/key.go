package repository

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
)

// maxKey is the maximum size of a downloaded key file, in bytes.
const maxKey = 8 << 20

// key is the declared signing key.
type key struct {
	path, url, text string // at most one is set
	parts           []*key // the items, if `key` is a list
	local           []byte // content of the key files and inline keys; set by readKey
	fingerprints    []string
	checksum        download.Checksum
	now             time.Time // the time against which expiry is checked
}

// String names the key in messages.
func (k *key) String() string {
	var names []string
	for _, part := range k.each() {
		switch {
		case part.path != "":
			names = append(names, part.path)
		case part.url != "":
			names = append(names, download.Request{URL: part.url}.Address())
		default:
			names = append(names, "in the manifest")
		}
	}
	return strings.Join(names, ", ")
}

// makeKeyring verifies a key file's content against the declared checksum and fingerprints, and returns the keyring to
// install.
func (k *key) makeKeyring(content []byte) (string, error) {
	sum := k.checksum.New()
	sum.Write(content)
	if err := k.checksum.Verify(k.checksum.Of(sum)); err != nil {
		return "", err
	}
	keys, err := parseKeys(content)
	if err != nil {
		return "", err
	}
	if err := k.verify(keys); err != nil {
		return "", err
	}
	return k.format(keys), nil
}

// format returns the armored keyring for keys. If downloading again could renew them (a URL without `checksum`), the
// comment records how many have expired, so that each further expiry triggers a new download.
func (k *key) format(keys []publicKey) string {
	comment := k.seal(keys)
	if n := countExpired(keys, k.now); n > 0 && k.canRenew() {
		comment += fmt.Sprintf(", %d expired", n)
	}
	return armor(keys, comment)
}

// expiredNote matches the count of expired keys that format adds to the keyring's comment.
var expiredNote = model.Pattern(`, \d+ expired\n`)

func (k *key) canRenew() bool { return k.isRemote() && k.checksum == download.Checksum{} }

// hasAged reports whether a key or a subkey of an installed keyring has expired since its download.
func (k *key) hasAged(keyring string) bool {
	keys, err := parseKeys([]byte(keyring))
	return err == nil && keyring != k.format(keys)
}

// verify returns an error if `fingerprint` is set and omits any of the keys, because the package manager trusts every key
// in a keyring.
func (k *key) verify(keys []publicKey) error {
	var others []string
	for _, found := range keys {
		if len(k.fingerprints) > 0 && !slices.Contains(k.fingerprints, found.fingerprint) {
			others = append(others, found.fingerprint)
		}
	}
	switch len(others) {
	case 0:
		return nil
	case len(keys):
		return fmt.Errorf("the fingerprint is %s, not %s: nothing was changed", strings.Join(others, " and "), strings.Join(k.fingerprints, " or "))
	}
	return fmt.Errorf("it also holds %s: add each key that you trust to fingerprint", strings.Join(others, " and "))
}

// seal returns the keyring's comment: a digest of the keys and, if they were downloaded, of their declaration. It lets a
// later run verify offline that the keyring is up to date.
func (k *key) seal(keys []publicKey) string {
	sum := sha256.New()
	if k.isRemote() {
		sum.Write(k.local)
		sum.Write([]byte(k.String() + "\x00" + k.checksum.String() + "\x00"))
		sum.Write([]byte(strings.Join(slices.Sorted(slices.Values(k.fingerprints)), " ") + "\x00"))
	}
	for _, found := range keys {
		sum.Write(found.packets)
	}
	return fmt.Sprintf("written by settle, seal %x", sum.Sum(nil)[:16])
}

// isInstalled reports whether keyring came from an earlier download for this same declaration.
func (k *key) isInstalled(keyring string) bool {
	keys, err := parseKeys([]byte(keyring))
	return err == nil && k.verify(keys) == nil && expiredNote().ReplaceAllString(keyring, "\n") == armor(keys, k.seal(keys))
}

// boundedBuffer is a writer that fails beyond maxKey bytes.
type boundedBuffer struct{ data bytes.Buffer }

func (b *boundedBuffer) Write(p []byte) (int, error) {
	if b.data.Len()+len(p) > maxKey {
		return 0, errors.New("it is too large for a key")
	}
	return b.data.Write(p)
}

// listFingerprints returns the fingerprints in a keyring, or nil if it is damaged.
func listFingerprints(keyring string) (all []string) {
	keys, _ := parseKeys([]byte(keyring))
	for _, found := range keys {
		all = append(all, found.fingerprint)
	}
	return all
}
