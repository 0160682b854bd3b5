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

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// IdentityVariable is the environment variable with the path of a private key file.
const IdentityVariable = "SETTLE_IDENTITY"

// Options selects the private keys to use.
type Options struct {
	// Files are the paths of private age or ssh keys. The default is the file named by IdentityVariable. If that is unset
	// too, the user's ssh keys are used, and for root also the ssh host keys.
	Files []string
	Ask   bool // prompt on the terminal if a matching key needs a passphrase

	Vault *vault.Passwords // passwords for ansible-vault files; may be nil
}

// Keys is a set of private keys. Each key file is read on first use.
type Keys struct {
	mutex   sync.Mutex
	options Options
	keys    ring // nil before the first use
}

// NewKeys returns the keys that o selects.
func NewKeys(o Options) *Keys { return &Keys{options: o} }

// StopAsking disables passphrase prompts. A key with a passphrase is then treated as missing, unless it is already
// unlocked.
func (k *Keys) StopAsking() {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	k.options.Ask = false
	if k.options.Vault != nil {
		k.options.Vault.StopAsking()
	}
}

// ring returns the keys, reset for decrypting the next file.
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

// listKeyFiles returns the key files to try, in order. ssh host keys come first, because they have no passphrase.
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

// ring is an age.Identity that tries each key in turn.
type ring []*key

// Unwrap implements age.Identity. It skips unusable keys.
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

// String lists the key files, with the reason for each key that was unusable.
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

// suggest returns advice for the user when no key could decrypt a file.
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

// key is one private key file, which may contain several age identities.
type key struct {
	path       string
	mayAsk     bool
	waits      bool // matches the current file, but its passphrase could not be prompted for
	identities []age.Identity
	err        error // why the key is unusable
}

// read returns the identities in the key file, or nil if the file is unusable.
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
	data = []byte(strings.TrimSpace(model.DecodeText(string(data))))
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

// ask prompts for the passphrase of a key that matches the file being decrypted. After a wrong passphrase, the key is not
// tried again.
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

// readPassphrase prompts on the terminal. It uses raw mode so that Ctrl-C cancels only the prompt; killing the process
// would leave terminal echo turned off.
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
	defer func() { _ = term.Restore(int(tty.Fd()), before) }() // ignore the error: the terminal may be gone
	phrase, err := term.NewTerminal(tty, "").ReadPassword(prompt)
	if errors.Is(err, term.ErrPasteIndicator) {
		err = nil
	}
	if err != nil {
		_, _ = tty.WriteString("\r\n") // start the next message on a new line
	}
	return []byte(phrase), err
}
