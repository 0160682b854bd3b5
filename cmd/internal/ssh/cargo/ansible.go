package cargo

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/ssh/hosts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// findAnsibleValues returns the files in group_vars and host_vars of some directories. They hold
// the values of other hosts. A manifest that names such a directory has taken it over.
func findAnsibleValues(manifest []byte, dirs ...string) (files []string) {
	for _, name := range []string{"group_vars", "host_vars"} {
		if regexp.MustCompile(`(?m)^[^#\n]*` + name).Match(manifest) {
			continue
		}
		for _, dir := range slices.Compact(slices.Clone(dirs)) {
			_ = filepath.WalkDir(filepath.Join(dir, name), func(path string, entry fs.DirEntry, err error) error {
				if err == nil && entry.Type().IsRegular() { // packing reports what cannot be read
					files = append(files, path)
				}
				return nil
			})
		}
	}
	return files
}

// listUnread returns the variables that Ansible would read with an inventory, and settle does not.
func (c *Cargo) listUnread(inv *hosts.Inventory) []hosts.Variable {
	unread := slices.Clone(inv.Unread)
	for _, path := range c.ansible {
		isGiven := slices.ContainsFunc(c.Inputs.VarFiles, func(f manifests.ValueFile) bool { return filepath.Clean(f.Path) == path })
		if inv.IsAnsible && !isGiven {
			text, _ := os.ReadFile(path) // the run does not need it
			unread = append(unread, hosts.ListVariables(path, text)...)
		}
	}
	return unread
}

// WarnUnread returns a warning for each variable of an Ansible inventory that would have mattered.
// Those about the connection are notes: they do not fail --strict.
func (c *Cargo) WarnUnread(inv *hosts.Inventory, isSudo bool) (warnings model.Problems) {
	unread := c.listUnread(inv)
	if len(unread) == 0 {
		return nil
	}
	declared, isSaid := manifests.Variables(c.inspector.src), c.findGiven()
	for _, v := range unread {
		advice := model.Advice{Message: "settle does not read " + v.Name + " from an Ansible inventory"}
		if v.Pos.File != c.HostsFile {
			advice.Message = "settle does not read " + v.Name + " from group_vars and host_vars"
		}
		switch {
		case isSaid[v.Name]:
			continue
		case slices.Contains(declared, v.Name):
			advice.Suggestion = "give it with --var, or in a file of hosts in settle's own format"
		case v.Name == "ansible_become" && !isSudo:
			advice.Suggestion = "give --sudo"
		case strings.HasPrefix(v.Name, "ansible_ssh_") || slices.Contains([]string{"ansible_connection", "ansible_host", "ansible_user", "ansible_port"}, v.Name):
			advice.Suggestion = "it connects with ssh, as ~/.ssh/config says"
		default:
			continue
		}
		isSaid[v.Name], warnings = true, append(warnings, model.Problem{Pos: v.Pos, Advice: advice, Note: !slices.Contains(declared, v.Name)})
	}
	return warnings
}

// findGiven returns the variables that have a value from the operator, which would win anyway.
func (c *Cargo) findGiven() map[string]bool {
	given := map[string]bool{}
	for _, v := range c.Inputs.Vars {
		given[v.Key] = true
	}
	for _, pair := range c.inspector.environ {
		name, _, _ := strings.Cut(strings.TrimPrefix(pair, "SETTLE_VAR_"), "=")
		given[name] = true
	}
	for _, file := range c.Inputs.VarFiles {
		for _, v := range hosts.ListVariables(file.Path, file.Bytes) {
			given[v.Name] = true
		}
	}
	return given
}
