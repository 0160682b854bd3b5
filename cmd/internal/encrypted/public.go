package encrypted

import (
	"errors"
	"path/filepath"
	"strings"

	"filippo.io/age"
	"golang.org/x/crypto/ssh"

	"github.com/settle-cm/settle/cmd/internal/bounded"
)

// ListPublic returns the public keys of k in the format of a .recipients file, and the paths of their private key files. It
// never prompts for a passphrase.
func (k *Keys) ListPublic(withHostKey bool) (list string, keyFiles []string) {
	for _, path := range listKeyFiles(k.options.Files) {
		public, isOfHost := readPublic(path), strings.HasPrefix(path, "/etc/ssh/")
		if public == "" || isOfHost && (!withHostKey || keyFiles != nil) {
			continue
		}
		list, keyFiles = list+public+"\n", append(keyFiles, path)
	}
	return list, keyFiles
}

// readPublic derives the public key from a private key file, or returns "". It ignores the .pub file, which may belong to a
// different key.
func readPublic(path string) string {
	identities := (&key{path: path}).read()
	if len(identities) == 0 {
		return ""
	}
	own, isAge := identities[0].(*age.X25519Identity)
	if isAge {
		return own.Recipient().String()
	}
	data, _ := bounded.ReadFile(path, bounded.Text) // already read successfully above
	signer, err := ssh.ParsePrivateKey(data)
	locked, isLocked := errors.AsType[*ssh.PassphraseMissingError](err)
	switch {
	case isLocked:
		data = ssh.MarshalAuthorizedKey(locked.PublicKey)
	case err == nil:
		data = ssh.MarshalAuthorizedKey(signer.PublicKey())
	default:
		return ""
	}
	return strings.TrimSpace(string(data)) + " " + filepath.Base(path)
}
