package encrypted

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"filippo.io/age/armor"
	"golang.org/x/crypto/ssh"
	"golang.org/x/term"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/model"
)

// IdentityVariable is the environment variable that names the file of a key.
const IdentityVariable = "SETTLE_IDENTITY"

// Options say which keys to use.
type Options struct {
	// Files hold private age or ssh keys. Without any, the key is the file that IdentityVariable
	// names, else the ssh keys of the user, and for root those of the machine.
	Files []string
	Ask   bool // ask on the terminal for the passphrase of a key that fits

	Vault *vault.Passwords // for what ansible-vault has encrypted; may be nil
}

// Keys are private keys. Each is read when a file first needs it.
type Keys struct {
	mutex   sync.Mutex
	options Options
	keys    ring // nil before the first use
}

// NewKeys returns the keys that the options name.
func NewKeys(o Options) *Keys { return &Keys{options: o} }

// StopAsking makes keys with a passphrase count as missing, unless they were opened already.
func (k *Keys) StopAsking() {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	k.options.Ask = false
	if k.options.Vault != nil {
		k.options.Vault.StopAsking()
	}
}

// ring returns the keys, ready for one file.
func (k *Keys) ring(mayAsk bool) ring {
	if k.keys == nil {
		for _, path := range listKeyFiles(k.options.Files) {
			k.keys = append(k.keys, &key{path: path})
		}
	}
	for _, one := range k.keys {
		one.mayAsk, one.waits = mayAsk, false
	}
	return k.keys
}

// listKeyFiles returns the files to try, in order. Host keys come first: they have no passphrase.
func listKeyFiles(named []string) []string {
	if len(named) > 0 {
		return named
	}
	if path := os.Getenv(IdentityVariable); path != "" {
		return []string{path}
	}
	var paths []string
	if os.Geteuid() == 0 {
		paths = append(paths, "/etc/ssh/ssh_host_ed25519_key", "/etc/ssh/ssh_host_rsa_key")
	}
	if home, err := os.UserHomeDir(); err == nil {
		paths = append(paths, filepath.Join(home, ".ssh", "id_ed25519"), filepath.Join(home, ".ssh", "id_rsa"))
	}
	return paths
}

// ring is an age.Identity that tries one key after the other.
type ring []*key

// Unwrap implements age.Identity. A key that cannot be used does not keep the others from being tried.
func (r ring) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	for _, k := range r {
		for _, id := range k.read() {
			fileKey, err := id.Unwrap(stanzas)
			if k.err == nil && !k.waits && !errors.Is(err, age.ErrIncorrectIdentity) {
				return fileKey, err
			}
		}
	}
	return nil, age.ErrIncorrectIdentity
}

// String lists the files, each with the reason why it could not be used.
func (r ring) String() string {
	if len(r) == 0 {
		return "none, because HOME is not set"
	}
	names := make([]string, len(r))
	for i, k := range r {
		switch {
		case isPrivateKey(k.path):
			names[i] = "a key that was given in place of the name of its file"
		case k.waits:
			names[i] = k.path + " (fits, but needs its passphrase)"
		case errors.Is(k.err, fs.ErrNotExist):
			names[i] = k.path + " (missing)"
		case k.err != nil:
			names[i] = fmt.Sprintf("%s (%v)", k.path, model.WithoutPath(k.err))
		default:
			names[i] = k.path
		}
	}
	return strings.Join(names, ", ")
}

// suggest returns the next step after no key has opened a file.
func (r ring) suggest() string {
	if slices.ContainsFunc(r, func(k *key) bool { return k.waits || errors.Is(k.err, errPassphrase) }) {
		return "type the passphrase on a terminal, or name a key without one with --identity"
	}
	return "name a key with --identity, or have yours added to the recipients with settle secret rekey"
}

var errPassphrase = errors.New("wrong passphrase")

func isPrivateKey(text string) bool {
	return strings.Contains(text, "AGE-SECRET-KEY-") || strings.Contains(text, "PRIVATE KEY-----")
}

// key is one file of private keys.
type key struct {
	path       string
	mayAsk     bool
	waits      bool // it fits the present file, and there was no way to ask for its passphrase
	identities []age.Identity
	err        error // why it cannot be used
}

// read returns the identities in the file, none when it cannot be used.
func (k *key) read() []age.Identity {
	if k.identities == nil && k.err == nil {
		k.identities, k.err = k.parse()
	}
	if k.err != nil {
		return nil
	}
	return k.identities
}

func (k *key) parse() ([]age.Identity, error) {
	data, err := bounded.ReadFile(k.path, bounded.Text)
	if err != nil {
		return nil, err
	}
	data = bytes.TrimSpace(bytes.TrimPrefix(data, []byte(byteOrderMark)))
	switch {
	case bytes.Contains(data, []byte("AGE-PLUGIN-")) && !bytes.Contains(data, []byte("AGE-SECRET-KEY-")):
		return nil, errors.New("the identity of an age plugin, and settle runs no plugins")
	case bytes.HasPrefix(data, []byte(binaryHeader)), bytes.HasPrefix(data, []byte(armor.Header)):
		return nil, errors.New("encrypted itself: decrypt it with age -d, or use an ssh key with a passphrase")
	case !isPrivateKey(string(data)):
		return nil, errors.New("not a private age or ssh key")
	case !bytes.HasPrefix(data, []byte("-----BEGIN")):
		return age.ParseIdentities(bytes.NewReader(data))
	}
	id, err := agessh.ParseIdentity(data)
	if locked, ok := errors.AsType[*ssh.PassphraseMissingError](err); ok {
		if locked.PublicKey == nil {
			return nil, errors.New("has a passphrase in the old PEM format: convert it with ssh-keygen -p")
		}
		id, err = agessh.NewEncryptedSSHIdentity(locked.PublicKey, data, func() ([]byte, error) { return k.ask(data) })
	}
	if err != nil {
		return nil, errors.New("not a valid ed25519 or RSA key")
	}
	return []age.Identity{id}, nil
}

// ask returns the passphrase of a key that fits a file. After a wrong one the key is not used again.
func (k *key) ask(data []byte) (phrase []byte, err error) {
	if k.mayAsk {
		phrase, err = readPassphrase("Passphrase of " + k.path + ": ")
	}
	if k.waits = !k.mayAsk || err != nil; k.waits {
		return nil, errors.New("no passphrase")
	}
	if _, err := ssh.ParseRawPrivateKeyWithPassphrase(data, phrase); err != nil {
		k.err = errPassphrase
	}
	return phrase, k.err
}

// readPassphrase asks on the terminal. In raw mode Ctrl-C ends the question and not the
// program, which would leave the terminal without its echo.
func readPassphrase(prompt string) ([]byte, error) {
	tty, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tty.Close() }() // nothing is buffered
	before, err := term.MakeRaw(int(tty.Fd()))
	if err != nil {
		return nil, err
	}
	defer func() { _ = term.Restore(int(tty.Fd()), before) }() // a terminal that is gone needs none
	phrase, err := term.NewTerminal(tty, "").ReadPassword(prompt)
	if errors.Is(err, term.ErrPasteIndicator) {
		err = nil
	}
	if err != nil {
		_, _ = tty.WriteString("\r\n") // the next message begins a line
	}
	return []byte(phrase), err
}
