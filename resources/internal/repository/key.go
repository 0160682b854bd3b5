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

// maxKey is the size in bytes of the largest file of keys that is downloaded.
const maxKey = 8 << 20

// key is the declared signing key.
type key struct {
	path, url, text string // at most one of them is set
	parts           []*key // of a list
	local           []byte // the content of the files and texts; set by readKey
	fingerprints    []string
	checksum        download.Checksum
	now             time.Time // of the run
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

// makeKeyring returns the keyring for the content of the key's file, or why that does not match.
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

// format returns the keyring for keys. It notes how many of them have expired, so that the next
// expiry leads to one more download. With a checksum, that could bring nothing new.
func (k *key) format(keys []publicKey) string {
	comment := k.seal(keys)
	if n := countExpired(keys, k.now); n > 0 && k.canRenew() {
		comment += fmt.Sprintf(", %d expired", n)
	}
	return armor(keys, comment)
}

// expiredNote matches what format adds to the seal.
var expiredNote = model.Pattern(`, \d+ expired\n`)

func (k *key) canRenew() bool { return k.isRemote() && k.checksum == download.Checksum{} }

// hasAged reports whether a key or a subkey of an installed keyring has expired since its download.
func (k *key) hasAged(keyring string) bool {
	keys, err := parseKeys([]byte(keyring))
	return err == nil && keyring != k.format(keys)
}

// verify returns an error for a key whose fingerprint is not declared: the package manager trusts
// every key of a keyring.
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

// seal returns the comment of a keyring. It ties the keys to the declaration that they were
// downloaded for, so that a later run needs no network to see that both still agree.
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

// isInstalled reports whether a keyring is the result of an earlier download of the key.
func (k *key) isInstalled(keyring string) bool {
	keys, err := parseKeys([]byte(keyring))
	return err == nil && k.verify(keys) == nil && expiredNote().ReplaceAllString(keyring, "\n") == armor(keys, k.seal(keys))
}

// boundedBuffer takes at most maxKey bytes.
type boundedBuffer struct{ data bytes.Buffer }

func (b *boundedBuffer) Write(p []byte) (int, error) {
	if b.data.Len()+len(p) > maxKey {
		return 0, errors.New("it is too large for a key")
	}
	return b.data.Write(p)
}

// listFingerprints returns the fingerprints in a keyring, none for a damaged one.
func listFingerprints(keyring string) (all []string) {
	keys, _ := parseKeys([]byte(keyring))
	for _, found := range keys {
		all = append(all, found.fingerprint)
	}
	return all
}
