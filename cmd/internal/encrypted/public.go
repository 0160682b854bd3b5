package encrypted

import (
	"errors"
	"path/filepath"
	"strings"

	"filippo.io/age"
	"golang.org/x/crypto/ssh"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// ListPublic returns the public keys of k in the format of a .recipients file, and the paths of their private key files. It
// never prompts for a passphrase. Post-quantum keys are listed only if there is no other key, because age cannot encrypt one
// file for both kinds.
func (k *Keys) ListPublic(withHostKey bool) (list string, keyFiles []string) {
	if list, keyFiles = k.listPublicOfKind(withHostKey, false); keyFiles != nil {
		return list, keyFiles
	}
	return k.listPublicOfKind(withHostKey, true)
}

// isPostQuantum reports whether a public key is a post-quantum age key.
func isPostQuantum(public string) bool { return strings.HasPrefix(public, "age1pq1") }

func (k *Keys) listPublicOfKind(withHostKey, postQuantum bool) (list string, keyFiles []string) {
	for _, path := range listKeyFiles(k.options.Files) {
		public, isOfHost := readPublic(path), strings.HasPrefix(path, "/etc/ssh/")
		if public == "" || isPostQuantum(public) != postQuantum {
			continue
		}
		if isOfHost && (!withHostKey || keyFiles != nil) {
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
	switch own := identities[0].(type) {
	case *age.X25519Identity:
		return own.Recipient().String()
	case *age.HybridIdentity:
		return own.Recipient().String()
	}
	data, _ := bounded.ReadFile(path, bounded.Text) // already read successfully above
	signer, err := ssh.ParsePrivateKey([]byte(model.DecodeText(string(data))))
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
