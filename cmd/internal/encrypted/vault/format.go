// Package vault decrypts ansible-vault data, and reads the passwords from the same sources as Ansible: files, scripts and
// prompts. cmd/settle creates the [Passwords] with [New]; the packages encrypted and remote call [Passwords.Decrypt].
//
// Commands such as `settle validate` work without passwords. A password is called "spared" if such a command does not
// prompt for it, does not run its script, or tolerates its missing file.
package vault

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

const (
	header    = "$ANSIBLE_VAULT;"
	defaultID = "default"
	leading   = "\ufeff \t\r\n" // BOM and whitespace that editors may put before the header

	rounds  = 10_000
	keySize = 32
)

// Is reports whether data was encrypted by ansible-vault.
func Is(data []byte) bool { return bytes.HasPrefix(bytes.TrimLeft(data, leading), []byte(header)) }

// IsFile reports whether path is a regular file that was encrypted by ansible-vault.
func IsFile(path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	data, _ := bounded.ReadStart(path, bounded.Text) // an unreadable file is not treated as a vault
	return Is(data)
}

// envelope is a parsed vault in format 1.1, or in format 1.2, which adds the vault id.
type envelope struct {
	id                    string
	salt, mac, ciphertext []byte
}

var headerLine = model.Pattern(`^\$ANSIBLE_VAULT; *[\d.]+ *; *(\w+)(?: *; *([^\r\n]*))?`)

// parse decodes the vault format. The id in the result is set even on error.
func parse(data []byte) (envelope, error) {
	e, text := envelope{id: defaultID}, strings.TrimLeft(string(data), leading)
	m := headerLine().FindStringSubmatch(text)
	switch {
	case m == nil:
		return e, newDamage("its first line is not $ANSIBLE_VAULT;VERSION;CIPHER")
	case m[1] != "AES256":
		return e, model.NewAdvice("the vault has the cipher "+m[1]+", and settle reads only AES256", "encrypt it again with ansible-vault")
	case strings.Contains(text, "<<<<<<<"):
		return e, model.NewAdvice("the vault has a merge conflict", "take one side whole, and repeat the other change with ansible-vault edit")
	}
	if id := strings.TrimSpace(m[2]); id != "" {
		e.id = id
	}
	inner, err := hex.DecodeString(strings.Join(strings.Fields(text[len(m[0]):]), ""))
	parts := bytes.Split(inner, []byte("\n"))
	for i := 0; err == nil && i < len(parts); i++ {
		parts[i], err = hex.DecodeString(string(parts[i]))
	}
	if err != nil || len(parts) != 3 || len(parts[2]) == 0 || len(parts[2])%aes.BlockSize != 0 {
		return e, newDamage("it is cut off, or holds other text")
	}
	e.salt, e.mac, e.ciphertext = parts[0], parts[1], parts[2]
	return e, nil
}

func newDamage(cause string) error {
	return model.NewAdvice("the vault is damaged: "+cause, "restore it from version control or a backup")
}

var errMismatch = errors.New("wrong password")

// open decrypts the vault. It returns errMismatch for a wrong password, or for corrupted ciphertext, which is
// indistinguishable.
func (e envelope) open(password string) ([]byte, error) {
	keys, err := pbkdf2.Key(sha256.New, password, e.salt, rounds, 2*keySize+aes.BlockSize)
	if err != nil {
		return nil, err
	}
	mac := hmac.New(sha256.New, keys[keySize:2*keySize])
	_, _ = mac.Write(e.ciphertext) // hash writes never fail
	if !hmac.Equal(mac.Sum(nil), e.mac) {
		return nil, errMismatch
	}
	block, err := aes.NewCipher(keys[:keySize])
	if err != nil {
		return nil, err
	}
	text := make([]byte, len(e.ciphertext))
	cipher.NewCTR(block, keys[2*keySize:]).XORKeyStream(text, e.ciphertext)
	padding := int(text[len(text)-1])
	if padding == 0 || padding > aes.BlockSize {
		return nil, newDamage("its padding is wrong")
	}
	end := len(text) - padding
	return text[:end:end], nil
}
