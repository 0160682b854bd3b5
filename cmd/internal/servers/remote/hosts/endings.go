package hosts

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// inactiveEndings lists the suffixes that mark a YAML file in an inventory directory as an old copy, an example or a
// template.
var inactiveEndings = []string{".old", ".example", ".sample", ".dist", ".disabled", ".off", ".j2"}

// add puts a file of an inventory directory into d.Files or d.Skipped. Ansible reads no YAML file with an unknown ending.
// settle skips only inactiveEndings, because an inventory that was never used with Ansible may have any name.
func (d *Directory) add(path string, c ansiblecfg.Config) {
	ending := filepath.Ext(path)
	note := func(message, suggestion string) {
		d.Notes = append(d.Notes, model.Problem{File: path, Note: true, Message: message, Suggestion: suggestion})
	}
	switch {
	case slices.Contains(varsExtensions, ending) || slices.Contains(c.YAMLEndings, ending) || !containsYAML(path):
		d.Files = append(d.Files, path)
	case slices.Contains(inactiveEndings, ending):
		d.Skipped = append(d.Skipped, path)
		note("settle skips this YAML file, because its name ends in "+ending, "to use its hosts, let the name end in .yaml, or name the file with --hosts")
	default:
		d.Files = append(d.Files, path)
		note("settle reads this YAML file, but Ansible would skip it, because its name ends in "+ending, "let the name end in .yaml, or move the file out of the directory")
	}
}

// containsYAML reports whether a file with an unknown ending is YAML, by its first line or by a name such as hosts.yml.old.
// It returns false for an inventory script, and for a file that cannot be read, whose error is reported later.
func containsYAML(path string) bool {
	file := File{Path: path, Data: bounded.ReadSmall(path, bounded.Text)}
	if file.Data == nil || file.IsProgram() {
		return false
	}
	stem := strings.TrimSuffix(path, filepath.Ext(path))
	return isYAML(parse.Parse(stem, parse.FromJSON(file.Data), entry.NewSink(path)))
}
