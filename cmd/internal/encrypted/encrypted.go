// Package encrypted reads and writes files in the age encryption format, using the age or ssh keys that a user or machine
// already has. The files are compatible with the age tool. A file's recipients, the public keys it is encrypted for, are
// listed in a .recipients file.
//
// The packages project and remote decrypt with it; cli/secretfiles and servers/capture also encrypt. Start with [Keys.Decrypt]
// and [ReadRecipients].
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

// Extension is the file name suffix of encrypted files.
const Extension = ".age"

// ErrNoKey means that a file looks intact, but none of the keys can decrypt it.
var ErrNoKey = errors.New("no key opens it")

// IsLocked reports whether an error from Decrypt means that a key or password is missing.
func IsLocked(err error) bool { return errors.Is(err, ErrNoKey) || errors.As(err, new(*vault.Locked)) }

// binaryHeader is the start of an age file without ASCII armor.
const binaryHeader = "age-encryption.org/"

// Encrypt encrypts text for the recipients. The result is ASCII-armored, so that it survives git and email.
func Encrypt(text []byte, to Recipients) ([]byte, error) {
	if err := to.checkKinds(); err != nil {
		return nil, err
	}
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

// Decrypt returns the plaintext of an age or ansible-vault file, never a partial result. If IsLocked is false for the
// error, the file is damaged.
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

// fit reports whether data is encrypted for one of the keys. It never prompts for a passphrase.
func (k *Keys) fit(data []byte) bool {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	source, _ := removeArmor(data) // a damaged file matches no key
	_, err := age.Decrypt(bytes.NewReader(source), k.ring(false))
	return err == nil || slices.ContainsFunc(k.keys, func(k *key) bool { return k.waits })
}

// removeArmor returns an age file in binary form. It decodes all the ASCII armor up front, so that most corruption is
// detected without a key.
func removeArmor(data []byte) ([]byte, error) {
	text := strings.TrimSpace(model.DecodeText(string(data)))
	switch {
	case bytes.HasPrefix(data, []byte(binaryHeader)):
		return data, nil
	case text == "":
		return nil, newDamage(errors.New("it is empty"))
	case vault.Is(data):
		return nil, model.NewAdvice("it is encrypted with ansible-vault, and not with age", "store its clear text with settle secret edit")
	case strings.Contains(text, "<<<<<<<"):
		return nil, model.NewAdvice("the file has a merge conflict", "take one side whole, and repeat the other change with settle secret edit")
	case !strings.HasPrefix(text, armor.Header): // age's own error would quote the first line, which may be a secret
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
