// Package ansiblecfg reads the settings of ansible.cfg that decide how hosts are reached and which values they get.
package ansiblecfg

import (
	"cmp"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// Edition is the first in which the settings count for a manifest.
const Edition = int(model.ReadsAnsibleConfig)

// Setting is the value of a key. The zero value stands for a key that is not set.
type Setting struct {
	Key, Text string
	Pos       model.Pos
}

// Config is an ansible.cfg. The zero value stands for no file. Its paths start at the working directory.
type Config struct {
	Path      string
	Inventory []string
	RolesPath []string
	Login     map[string]Setting // by the variable that overrides the setting, such as ansible_user
	Merge     Setting            // hash_behaviour, if it is merge
	Unread    []Setting          // that change hosts or values in Ansible, and not in settle

	IgnoredEndings  []string // of the files in a directory of inventories; nil for Ansible's own
	IgnoredPatterns []string // regular expressions for their names

	VaultPasswordFile string
	VaultIdentities   []string // each [ID@]FILE or [ID@]prompt
	AskVaultPass      bool

	// These count only for a manifest with the key ansible.
	Managed            outside.Managed
	BecomePasswordFile Setting
	VaultIdentity      Setting // the id of each password that is named without one

	settings map[[2]string]Setting // by section and key
}

// IsConfig reports whether a file of hosts is named like an ansible.cfg.
func IsConfig(path string) bool {
	return strings.HasSuffix(filepath.Base(path), "ansible.cfg")
}

// Find reads the ansible.cfg that is among the sources of hosts, or else the first beside the manifest, beside a source,
// in it, or in the nearest directory that holds both. The Config is never nil. Every error is model.Problems.
func Find(manifest string, sources []string) (*Config, error) {
	if at := slices.IndexFunc(sources, IsConfig); at >= 0 {
		return Read(sources[at])
	}
	dirs := []string{filepath.Dir(manifest)}
	for _, source := range sources {
		if source != "-" {
			dirs = append(dirs, source, filepath.Dir(filepath.Clean(source)))
		}
	}
	for _, source := range sources {
		if source != "-" {
			dirs = append(dirs, findCommonDirectory(filepath.Dir(manifest), source))
		}
	}
	for _, dir := range dirs {
		path := filepath.Join(dir, "ansible.cfg")
		if _, err := os.Stat(path); err != nil {
			continue
		}
		if info, err := os.Stat(dir); err == nil && info.Mode()&0o002 != 0 { // it can name programs, so Ansible skips it too
			return &Config{}, refuse(model.Pos{File: path}, "every user may write to the directory of this file", "run chmod o-w "+dir+", or name the file under hosts")
		}
		return Read(path)
	}
	return &Config{}, nil
}

// findCommonDirectory returns the directory, or the nearest above it, that holds a path.
func findCommonDirectory(dir, path string) string {
	wanted, _ := filepath.Abs(path) // without a working directory nothing is found
	for at, _ := filepath.Abs(dir); at != filepath.Dir(at) && !strings.HasPrefix(wanted, at+string(filepath.Separator)); at = filepath.Dir(at) {
		dir = filepath.Join(dir, "..")
	}
	return dir
}

// loginKeys has the section and the key of each setting of a login, and its variable. Later rows win.
var loginKeys = [][3]string{
	{"defaults", "remote_user", "ansible_user"},
	{"defaults", "remote_port", "ansible_port"},
	{"defaults", "private_key_file", "ansible_private_key_file"},
	{"defaults", "transport", "ansible_connection"},
	{"privilege_escalation", "become", "ansible_become"},
	{"privilege_escalation", "become_method", "ansible_become_method"},
	{"privilege_escalation", "become_user", "ansible_become_user"},
	{"ssh_connection", "ssh_args", "ansible_ssh_args"},
	{"ssh_connection", "ssh_common_args", "ansible_ssh_common_args"},
	{"ssh_connection", "ssh_extra_args", "ansible_ssh_extra_args"},
}

// Read reads a file. The Config is never nil. Every error is model.Problems.
func Read(path string) (*Config, error) {
	data, err := bounded.ReadFile(path, bounded.Text)
	if err != nil {
		return &Config{}, refuse(model.Pos{File: path}, model.WithoutPath(err).Error(), "")
	}
	c := &Config{Path: path, Login: map[string]Setting{}}
	if c.settings, err = parse(path, string(data)); err != nil {
		return &Config{}, err
	}
	for _, row := range loginKeys {
		if s := c.get(row[0], row[1]); s.Text != "" && (s.Key != "become" || IsTrue(s.Text)) { // only a host says no to --ask-sudo
			if s.Key == "private_key_file" {
				s.Text = c.resolve(s.Text)
			}
			c.Login[row[2]] = s
		}
	}
	for _, source := range split(c.get("defaults", "inventory")) {
		c.Inventory = append(c.Inventory, c.resolve(source))
	}
	for _, dir := range filepath.SplitList(c.get("defaults", "roles_path").Text) {
		c.RolesPath = append(c.RolesPath, c.resolve(dir))
	}
	for _, key := range []string{"precedence", "playbook_dir", "yaml_valid_extensions", "force_valid_group_names"} {
		if s := c.get("defaults", key); !slices.Contains([]string{"", "never", "ignore"}, s.Text) {
			c.Unread = append(c.Unread, s)
		}
	}
	c.IgnoredEndings = split(cmp.Or(c.get("inventory", "ignore_extensions"), c.get("defaults", "inventory_ignore_extensions")))
	c.IgnoredPatterns = split(cmp.Or(c.get("inventory", "ignore_patterns"), c.get("defaults", "inventory_ignore_patterns")))
	c.readVault()
	c.readForKey()
	switch s := c.get("defaults", "hash_behaviour"); s.Text {
	case "merge":
		c.Merge = s
	case "", "replace":
	default:
		return &Config{}, refuse(s.Pos, fmt.Sprintf("hash_behaviour: want replace or merge, got %q", s.Text), "put a comment on a line of its own")
	}
	return c, nil
}

func (c *Config) readVault() {
	c.VaultPasswordFile = c.resolve(c.get("defaults", "vault_password_file").Text)
	c.AskVaultPass = IsTrue(c.get("defaults", "ask_vault_pass").Text)
	for _, identity := range split(c.get("defaults", "vault_identity_list")) {
		at := strings.Index(identity, "@") + 1
		if source := identity[at:]; source != "prompt" && source != "prompt_ask_vault_pass" {
			identity = identity[:at] + c.resolve(source)
		}
		c.VaultIdentities = append(c.VaultIdentities, identity)
	}
}

func (c *Config) readForKey() {
	if s := c.get("defaults", "ansible_managed"); s.Key != "" {
		c.Managed = outside.Managed{Text: s.Text, Place: fmt.Sprintf("%s:%d", c.Path, s.Pos.Line)}
	}
	c.BecomePasswordFile = c.get("defaults", "become_password_file")
	c.BecomePasswordFile.Text = c.resolve(c.BecomePasswordFile.Text)
	if s := c.get("defaults", "vault_identity"); s.Text != "default" {
		c.VaultIdentity = s
	}
}

// IsTrue reports whether Ansible reads a string as true.
func IsTrue(text string) bool {
	return slices.Contains([]string{"true", "yes", "on", "1", "y", "t"}, strings.ToLower(text))
}

func (c *Config) get(section, key string) Setting {
	s := cmp.Or(c.settings[[2]string{section, key}], c.settings[[2]string{"DEFAULT", key}])
	s.Text = unquote(s.Text)
	return s
}

func split(s Setting) (items []string) {
	for item := range strings.SplitSeq(s.Text, ",") {
		if item = unquote(strings.TrimSpace(item)); item != "" {
			items = append(items, item)
		}
	}
	return items
}

func unquote(text string) string {
	if len(text) > 1 && strings.ContainsAny(text[:1], `"'`) && strings.IndexByte(text[1:], text[0]) == len(text)-2 {
		return text[1 : len(text)-1]
	}
	return text
}

var variable = model.Pattern(`\$(\w+|\{[^}]*\})`)

// resolve expands a path as Ansible does. A relative one starts at the directory of the file.
func (c *Config) resolve(path string) string {
	if wd, err := os.Getwd(); err == nil {
		path = strings.ReplaceAll(path, "{{CWD}}", wd)
	}
	path = variable().ReplaceAllStringFunc(path, func(word string) string {
		if text, isSet := os.LookupEnv(strings.Trim(word, "${}")); isSet {
			return text
		}
		return word
	})
	if first, rest, _ := strings.Cut(path, "/"); strings.HasPrefix(first, "~") {
		path = filepath.Join(cmp.Or(findHome(first[1:]), first), rest)
	}
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(c.Path), path)
}

func findHome(name string) string {
	if name == "" {
		return os.Getenv("HOME")
	}
	if account, err := user.Lookup(name); err == nil {
		return account.HomeDir
	}
	return ""
}

func refuse(pos model.Pos, message, suggestion string) error {
	return model.Problems{{Pos: pos, Advice: model.Advice{Message: message, Suggestion: suggestion}}}
}
