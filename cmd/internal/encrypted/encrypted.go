// Package encrypted reads and writes files in the age format, with the keys that a user or a
// machine has already. The age program reads and writes the same files.
package encrypted

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/model"
)

// Extension ends the name of an encrypted file.
const Extension = ".age"

// ErrNoKey is the error for a file that looks intact, and that none of the keys opens.
var ErrNoKey = errors.New("no key opens it")

// IsLocked reports whether an error of Decrypt says that a key or a password is missing.
func IsLocked(err error) bool { return errors.Is(err, ErrNoKey) || errors.As(err, new(*vault.Locked)) }

// binaryHeader begins a file that is not armored.
const binaryHeader = "age-encryption.org/"

// byteOrderMark is what some editors put in front of a text.
const byteOrderMark = "\ufeff"

// Encrypt encrypts a text for the recipients. The result is armored: git and mail keep text whole.
func Encrypt(text []byte, to Recipients) ([]byte, error) {
	var out bytes.Buffer
	armored := armor.NewWriter(&out)
	list := slices.Clone(to.list)
	if len(list) > 0 {
		list[0] = marked{list[0], to.digest(), to.place}
	}
	w, err := age.Encrypt(armored, list...)
	if err != nil {
		return nil, fmt.Errorf("encrypt for the keys in %s: %w", to.Path, err)
	}
	_, err = w.Write(text)
	if err = errors.Join(err, w.Close(), armored.Close()); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// Decrypt returns the clear text of a file, whole or not at all. An error for which IsLocked is false
// means that the file is damaged.
func (k *Keys) Decrypt(data []byte) ([]byte, error) {
	if k.options.Vault != nil && vault.Is(data) {
		return k.options.Vault.Decrypt(data)
	}
	k.mutex.Lock()
	defer k.mutex.Unlock()
	source, err := removeArmor(data)
	if err != nil {
		return nil, err
	}
	r, err := age.Decrypt(bytes.NewReader(source), k.ring(k.options.Ask))
	if _, ok := errors.AsType[*age.NoIdentityMatchError](err); ok {
		return nil, fmt.Errorf("%w: %w", ErrNoKey, model.NewAdvice("tried "+k.keys.String(), k.keys.suggest()))
	}
	if err != nil {
		return nil, newDamage(err)
	}
	text, err := io.ReadAll(r)
	if err != nil {
		return nil, newDamage(err)
	}
	return text, nil
}

// fit reports whether a file is encrypted for one of the keys. It asks for no passphrase.
func (k *Keys) fit(data []byte) bool {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	source, _ := removeArmor(data) // nothing fits a damaged file
	_, err := age.Decrypt(bytes.NewReader(source), k.ring(false))
	return err == nil || slices.ContainsFunc(k.keys, func(k *key) bool { return k.waits })
}

// removeArmor returns a file in the binary form. It reads all of the armor, so that most
// damage shows without a key.
func removeArmor(data []byte) ([]byte, error) {
	text := strings.TrimSpace(strings.TrimPrefix(string(data), byteOrderMark))
	switch {
	case bytes.HasPrefix(data, []byte(binaryHeader)):
		return data, nil
	case text == "":
		return nil, newDamage(errors.New("it is empty"))
	case vault.Is(data):
		return nil, model.NewAdvice("it is encrypted with ansible-vault, and not with age", "store its clear text with settle secret edit")
	case strings.Contains(text, "<<<<<<<"):
		return nil, model.NewAdvice("the file has a merge conflict", "take one side whole, and repeat the other change with settle secret edit")
	case !strings.HasPrefix(text, armor.Header): // the library would quote the first line, which may be a secret
		return nil, model.NewAdvice("the file is not in the age format", "encrypt it, or take "+Extension+" off its name")
	}
	source, err := io.ReadAll(armor.NewReader(strings.NewReader(text)))
	if err != nil {
		return nil, newDamage(err)
	}
	return source, nil
}

func newDamage(cause error) error {
	return model.NewAdvice("the file is damaged: "+cause.Error(), "restore it from version control or a backup")
}
