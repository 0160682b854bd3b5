package hosts

import (
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Options configure how inventories are read.
type Options struct {
	Ansible  outside.Ansible // the manifest's `ansible` key
	VarsDirs []string        // directories to search for group_vars and host_vars; later ones win
	Config   ansiblecfg.Config
	Vault    *vault.Passwords // may be nil
	Notes    model.Problems   // from listing the directories; Read copies them to Inventory.Notes
}

// File is an inventory file, or the output of an inventory script.
type File struct {
	Path string
	Data []byte

	call func(args ...string) ([]byte, error) // runs the inventory script; nil for a plain file
}

// FromNames builds an inventory from the host names given to a flag. Every error is a *NameError or model.Problems.
func FromNames(flag string, names []string) (*Inventory, error) {
	b := newBuilder(Options{})
	for _, name := range names {
		if _, err := b.addHosts(model.Pos{File: flag}, strings.TrimSpace(name), nil); err != nil {
			return nil, err
		}
	}
	return b.finish()
}

// Read builds an inventory from files of any supported format. Every error is a *NameError or model.Problems.
func Read(o Options, files ...File) (*Inventory, error) {
	b := newBuilder(o)
	for _, note := range o.Notes {
		b.found.note(note.Pos, note.Message, note.Suggestion)
	}
	for _, file := range files {
		if err := b.read(file); err != nil {
			return nil, err
		}
		b.found.IsAnsible = b.found.IsAnsible || b.isAnsible
	}
	if len(b.hosts) == 0 {
		return nil, refuse(model.Pos{File: files[0].Path}, "the file names no host", "write one on each line")
	}
	return b.finish()
}

func (b *builder) read(file File) error {
	sink := entry.NewSink(file.Path)
	f := parse.Parse(file.Path, parse.FromJSON(file.Data), sink) // also fills f.Text for files that are not YAML
	switch {
	case strings.HasPrefix(f.Text.All, "$ANSIBLE_VAULT;"):
		return refuse(model.Pos{File: file.Path}, "the inventory is encrypted with ansible-vault", "give it as --hosts <(ansible-vault view "+file.Path+")")
	case f.Text.All != "" && file.call == nil && !isYAML(f):
		return b.readINI(file.Path, f.Text.All)
	case sink.Count() > 0:
		return sink.Problems()
	case f.Root != nil:
		return b.readYAML(f, sink, file.call)
	}
	return nil
}

var yamlStart = model.Pattern(`^(---|\{|- |[\w.-]+:(\s|$))`)

// isYAML detects YAML by the file extension, or else by the first line that is not a comment.
func isYAML(f *parse.File) bool {
	if slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(f.Path)) {
		return f.Root == nil || f.Root.Kind != yaml.ScalarNode // a plain host list parses as one scalar
	}
	for line := range strings.Lines(f.Text.All) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			return yamlStart().MatchString(line)
		}
	}
	return false
}

func (b *builder) readYAML(f *parse.File, sink *entry.Sink, call func(args ...string) ([]byte, error)) error {
	_, isSafe := f.Check(parse.Counts{}, sink)
	r := yamlReader{b, f}
	b.isAnsible = isSafe && isAnsible(f.Root)
	switch plugin := parse.Lookup(f.Root, "plugin"); {
	case isSafe && (call != nil || parse.Lookup(f.Root, "_meta") != nil):
		return r.readListing(call)
	case isSafe && plugin != nil && plugin.Kind == yaml.ScalarNode && !parse.IsNull(plugin):
		return refuse(f.Pos(plugin), "this is a dynamic inventory for a plugin of Ansible, which settle cannot load",
			"name an executable file in the same directory, with the lines #!/bin/sh and ANSIBLE_VARS_ENABLED=, exec ansible-inventory -i "+f.Path+" --list --export; that variable keeps vaults out of the output")
	case b.isAnsible: // ignore the parser's errors about tags such as !vault
		return r.readAnsibleGroups(f.Root, nil)
	case sink.Count() > 0:
		return sink.Problems()
	case f.Root.Kind == yaml.SequenceNode:
		return r.readHosts(f.Root, nil)
	}
	return r.readOwn(f.Root)
}

// isAnsible reports whether root is an Ansible YAML inventory, whose top-level keys are group names.
func isAnsible(root *yaml.Node) bool {
	if parse.Lookup(root, "hosts") != nil || parse.Lookup(root, "groups") != nil {
		return false
	}
	for key, group := range parse.Pairs(root) {
		if parse.Lookup(group, "hosts") != nil || parse.Lookup(group, "children") != nil || key.Value != "vars" && parse.Lookup(group, "vars") != nil {
			return true
		}
	}
	return false
}
