package payload

import (
	"bytes"
	"cmp"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// files are the files of a project, by name. A file that ends in .age is encrypted for the admin's key, and one that ends
// in .own.age for another key. A text that begins with "-> " makes a link.
type files map[string]string

const (
	twoHosts   = "[web]\nweb1\n[db]\ndb1\n"
	privateKey = "-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAABAAAAMwAAAAtzc2gtZW\n-----END OPENSSH PRIVATE KEY-----\n"
	password   = "right"
	ownFact    = "facts: {stage: {command: echo live}}\n"
)

// writes returns the resources of a manifest that writes a text.
func writes(text string) string {
	return fmt.Sprintf("resources:\n  - file:\n      - /out: {content: %q}\n", text)
}

// declares returns resources of one type.
func declares(kind string, list ...string) string {
	return "resources:\n  - " + kind + ":\n      - " + strings.Join(list, "\n      - ") + "\n"
}

var rendersJinja = declares("file", "/out: {jinja: out.j2}")

// seal returns what ansible-vault makes of a text.
func seal(text, password string) string {
	salt := []byte(text)
	keys, _ := pbkdf2.Key(sha256.New, password, salt, 10_000, 80)
	block, _ := aes.NewCipher(keys[:32])
	padding := aes.BlockSize - len(text)%aes.BlockSize
	data := append([]byte(text), bytes.Repeat([]byte{byte(padding)}, padding)...)
	cipher.NewCTR(block, keys[64:]).XORKeyStream(data, data)
	mac := hmac.New(sha256.New, keys[32:64])
	mac.Write(data)
	return fmt.Sprintf("$ANSIBLE_VAULT;1.1;AES256\n%x\n", fmt.Sprintf("%x\n%x\n%x", salt, mac.Sum(nil), data))
}

// inline returns a sealed text as a !vault value.
func inline(sealed string) string { return fmt.Sprintf("!vault %q", sealed) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func encrypt(t *testing.T, text string, key *age.X25519Identity) string {
	t.Helper()
	var data strings.Builder
	w, err := age.Encrypt(&data, key.Recipient())
	must(t, err)
	_, err = w.Write([]byte(text))
	must(t, cmp.Or(err, w.Close()))
	return data.String()
}

// enter writes a project, makes it the working directory, and returns the options of a run in it. The file inventory
// has twoHosts unless the project has one.
func enter(t *testing.T, written files) Options {
	t.Helper()
	top := t.TempDir()
	t.Setenv("PATH", "") // without git, the .gitignore of the project decides
	t.Setenv("HOME", top)
	must(t, os.Mkdir(top+"/site", 0o700))
	t.Chdir(top + "/site")
	key, err := age.GenerateX25519Identity()
	must(t, err)
	must(t, os.WriteFile("../key", []byte(key.String()), 0o600))
	must(t, os.WriteFile("../password", []byte(password), 0o600))
	must(t, os.WriteFile("inventory", []byte(twoHosts), 0o600))
	for name, text := range written {
		must(t, os.MkdirAll(filepath.Dir(name), 0o700))
		target, isLink := strings.CutPrefix(text, "-> ")
		switch {
		case isLink:
			must(t, os.Symlink(target, name))
			continue
		case strings.HasSuffix(name, ".own.age"):
			other, err := age.GenerateX25519Identity()
			must(t, err)
			text = encrypt(t, text, other)
		case strings.HasSuffix(name, ".age"):
			text = encrypt(t, text, key)
		}
		must(t, os.WriteFile(name, []byte(text), 0o600))
	}
	return Options{
		Path: "settle.yaml", Sources: []string{"inventory"}, Private: []string{"inventory"}, Identities: []string{top + "/key"}, Vault: newPasswords(t, "../password"),
		CheckSelection: func(*model.Manifest) *exit.Refusal { return nil },
	}
}

func newPasswords(t *testing.T, given ...string) *vault.Passwords {
	t.Helper()
	passwords, err := vault.New(t.Context(), vault.Options{Given: given, Defaults: func() vault.Defaults { return vault.Defaults{} }})
	must(t, err)
	return passwords
}

// An option changes the command line.
type option func(*testing.T, *Options)

func withoutPassword(t *testing.T, o *Options) {
	t.Helper()
	o.Vault = newPasswords(t)
}

// withSSH names the hosts web1 and db1 directly.
func withSSH(_ *testing.T, o *Options) { o.Sources = nil }

// open opens a project for all of its hosts. Options may be nil.
func open(t *testing.T, written files, options ...option) (*Payload, *exit.Refusal) {
	t.Helper()
	o := enter(t, written)
	for _, change := range options {
		if change != nil {
			change(t, &o)
		}
	}
	inv, err := hosts.FromNames("--ssh", []string{"web1", "db1"})
	if o.Sources != nil {
		list, _ := os.ReadFile(o.Sources[0])
		inv, err = hosts.Read(hosts.Options{VarsDirs: []string{"."}, Vault: o.Vault}, hosts.File{Path: o.Sources[0], Data: list})
	}
	must(t, err)
	inv.FindLogins(inv.Hosts)
	p, refused := Open(t.Context(), o, inv, inv.Hosts)
	if refused == nil {
		p.Terminal = func() func() { return func() {} }
	}
	return p, refused
}

// openValid is open for a project that passes the check.
func openValid(t *testing.T, written files, options ...option) *Payload {
	t.Helper()
	p, refused := open(t, written, options...)
	var problems model.Problems
	if refused == nil {
		problems, refused = p.Check(t.Context())
	}
	if refused != nil {
		t.Fatalf("%v\n%v", refused, problems)
	}
	return p
}

// visit is what a host gets, and what answers its questions.
type visit struct {
	*wire.Request
	client.Partner
}

// prepareHost prepares the request of the nth host. It has its name as its host name, and systemd.
func prepareHost(t *testing.T, p *Payload, n int) (v visit) {
	t.Helper()
	h := &p.selected[n]
	var err error
	v.Request, v.Partner, err = p.prepare(t.Context(), h, func(ansible ...string) (wire.Machine, error) {
		machine := wire.Machine{Facts: fmt.Appendf(nil, `{"hostname": %q, "fqdn": %[1]q}`, h.ID), Ansible: map[string]wire.AnsibleFact{}}
		for _, name := range ansible {
			machine.Ansible[name] = wire.AnsibleFact{Text: map[string]string{"service_mgr": "systemd", "fqdn": h.ID}[name]}
		}
		return machine, nil
	})
	must(t, err)
	return v
}

// listMarked returns the sorted words of a text that begin with "the-", without that. The tests mark values in this way.
func listMarked(text string) string {
	var words []string
	for _, match := range model.Pattern(`the-(\w+)`)().FindAllStringSubmatch(text, -1) {
		words = append(words, match[1])
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(words))), " ")
}

// wantOne fails unless there is exactly one problem, which has a text. For "" there must be none.
func wantOne(t *testing.T, got model.Problems, text string) {
	t.Helper()
	if len(got) != min(1, len(text)) || !strings.Contains(got.Error(), text) {
		t.Errorf("got %q, want %q", got.Error(), text)
	}
}
