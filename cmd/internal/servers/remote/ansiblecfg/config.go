// Package ansiblecfg reads the settings of ansible.cfg that affect inventories, ssh logins and variables. The other
// packages under remote and the playbook importer use it. Start at Find.
package ansiblecfg

import (
	"cmp"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
	"github.com/settle-cm/settle/providers/bounded"
)

// Setting is a key of ansible.cfg with its value. The zero value means not set.
type Setting struct {
	Key, Text string
	Pos       model.Pos
}

// Config is a parsed ansible.cfg. The zero value means there is no file. Relative paths start at the working directory.
type Config struct {
	Path      string
	Inventory []string
	RolesPath []string
	Login     map[string]Setting // keyed by the equivalent inventory variable, such as ansible_user
	Merge     Setting            // `hash_behaviour`, if set to merge
	Unread    []Setting          // settings that affect Ansible's inventory, but that settle ignores

	IgnoredEndings  []string // file suffixes to skip in an inventory directory; nil for the defaults
	IgnoredPatterns []string // regular expressions for file names to skip
	YAMLEndings     []string // file suffixes with which Ansible reads a YAML inventory; nil for the defaults

	VaultPasswordFile string
	VaultIdentities   []string // each [ID@]FILE or [ID@]prompt
	AskVaultPass      bool

	// These settings apply only if the manifest has the `ansible` key.
	Managed            outside.Managed
	BecomePasswordFile Setting
	VaultIdentity      Setting // default vault id

	settings map[[2]string]Setting // by section and key
}

// IsConfig reports whether the file name ends in ansible.cfg.
func IsConfig(path string) bool {
	return strings.HasSuffix(filepath.Base(path), "ansible.cfg")
}

// Find locates and reads ansible.cfg. It prefers one listed in the inventory sources. Otherwise it searches the manifest's
// directory, in and next to each source, and then their nearest common ancestor. The Config is never nil. Every error is a
// model.Problems.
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
		if info, err := os.Stat(dir); err == nil && info.Mode()&0o002 != 0 { // Ansible skips it too: the file can name programs to run
			return &Config{}, refuse(model.Pos{File: path}, "every user may write to the directory of this file", "run chmod o-w "+shelltext.Quote(dir)+", or name the file under hosts")
		}
		return Read(path)
	}
	return &Config{}, nil
}

// findCommonDirectory returns dir, or its nearest ancestor, that contains path.
func findCommonDirectory(dir, path string) string {
	wanted, _ := filepath.Abs(path)
	for at, _ := filepath.Abs(dir); at != filepath.Dir(at) && !strings.HasPrefix(wanted, at+string(filepath.Separator)); at = filepath.Dir(at) {
		dir = filepath.Join(dir, "..")
	}
	return dir
}

// loginKeys maps the section and key of each connection setting to its inventory variable. Later rows win.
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

// Read parses the ansible.cfg at path. The Config is never nil. Every error is a model.Problems.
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
		if s := c.get(row[0], row[1]); s.Text != "" && (s.Key != "become" || IsTrue(s.Text)) { // ignore become=false: only the inventory can opt out of --ask-sudo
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
	c.YAMLEndings = split(cmp.Or(c.get("inventory_plugin_yaml", "yaml_valid_extensions"), c.get("defaults", "yaml_valid_extensions")))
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

// resolve expands ~ and variables in path as Ansible does. A relative path starts at the directory of ansible.cfg.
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
	return model.Problems{{Pos: pos, Message: message, Suggestion: suggestion}}
}

// IsTemplate reports whether text contains Jinja syntax.
func IsTemplate(text string) bool {
	return strings.Contains(text, "{{") || strings.Contains(text, "{%") || strings.Contains(text, "{#")
}
