package bundle

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// KeyKind is a kind of secret key. Its value is the name shown in messages.
type KeyKind string

// The kinds of keys that FindKeys detects.
const (
	PrivateKey KeyKind = "private key" // OpenSSH, TLS, OpenPGP or PuTTY
	AgeKey     KeyKind = "age key"
	NATSKey    KeyKind = "NATS credential"
)

// Key is a file that contains a secret key.
type Key struct {
	Name string
	Kind KeyKind
}

// keyHead is how many bytes of a file are searched. A key may follow a chain of certificates.
const keyHead = 64 << 10

// FindKeys returns the entries that contain a secret key. dir is the directory being bundled.
func FindKeys(dir string, entries []Entry) ([]Key, error) {
	var keys []Key
	for _, e := range entries {
		if !e.Type.IsRegular() {
			continue
		}
		kind, err := ReadKeyKind(e.Path(dir))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", e.Name, err)
		}
		if kind != "" {
			keys = append(keys, Key{e.Name, kind})
		}
	}
	return keys, nil
}

// ReadKeyKind returns the kind of secret key in a file, or "".
func ReadKeyKind(path string) (KeyKind, error) {
	head, err := bounded.ReadStart(path, keyHead)
	if err != nil {
		return "", model.WithoutPath(err)
	}
	return findKey(head), nil
}

// findKey returns the kind of key in text, or "". It matches only at the start of a line, so that a manifest or document
// that mentions a key does not count.
func findKey(text []byte) KeyKind {
	for raw := range strings.Lines(model.DecodeText(string(text))) {
		line := strings.TrimRight(raw, " \r\n")
		isArmor := strings.HasPrefix(line, "-----BEGIN ")
		switch {
		case isArmor && strings.Contains(line, "NKEY SEED"), isSeed(line):
			return NATSKey
		case isArmor && strings.Contains(line, "PRIVATE KEY"), strings.HasPrefix(line, "PuTTY-User-Key-File-"):
			return PrivateKey
		case strings.HasPrefix(line, "AGE-SECRET-KEY-"):
			return AgeKey
		}
	}
	return ""
}

// isSeed reports whether line is a NATS seed (private key) for a user, account or operator.
func isSeed(line string) bool {
	const length, base32 = 58, "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"
	return len(line) == length && line[0] == 'S' && strings.Contains("UAO", line[1:2]) && strings.Trim(line, base32) == ""
}
