package cargo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// listAnsibleLayers returns the layers of Ansible that the selected hosts have, each once.
func (c *Cargo) listAnsibleLayers() (layers []*hosts.Layer) {
	seen := map[*hosts.Layer]bool{}
	for i := range c.selected {
		for _, l := range c.selected[i].Layers {
			isGiven := slices.ContainsFunc(c.Inputs.VarFiles, func(f manifests.ValueFile) bool { return strings.TrimPrefix(f.Path, "./") == l.Path })
			if l.IsAnsible && !seen[l] && !isGiven && (model.ReadsInventoryValues.In(c.site.Edition) || !c.isNamedFile(l.Path)) {
				seen[l], layers = true, append(layers, l)
			}
		}
	}
	return layers
}

// WarnOfInventory returns a warning for each variable of an Ansible inventory that would have
// mattered, and that settle does not read. Most of them are notes, which do not fail --strict.
func (c *Cargo) WarnOfInventory(isSudo bool) model.Problems {
	warnings, layers := slices.Concat(c.inventory.Notes, c.noteStale()), c.listAnsibleLayers()
	if c.site.HasHosts && c.Sources == nil {
		warnings = append(warnings, model.Problem{Pos: model.Pos{File: c.Path}, Advice: model.Advice{
			Message: "with --ssh, the hosts have none of the groups and values that hosts in the manifest gives them", Suggestion: "select them with --limit",
		}})
	}
	if len(layers) == 0 {
		return warnings
	}
	warnings = append(warnings, c.WarnOfVaults()...)
	declared, isSaid := manifests.Variables(c.inspector.src), c.findGiven(c.inspector.environ)
	for _, l := range layers {
		for _, v := range l.Variables() {
			if isSaid[v.Name] {
				continue
			}
			if p := c.warnOfVariable(l, v, declared, isSudo); p.Message != "" {
				isSaid[v.Name], warnings = true, append(warnings, p)
			}
		}
	}
	return warnings
}

// WarnOfVaults returns a warning for each vault of the inventory that stays closed.
func (c *Cargo) WarnOfVaults() (warnings model.Problems) {
	for _, l := range c.listAnsibleLayers() {
		if l.Locked() != nil && (!model.ReadsInventoryValues.In(c.site.Edition) || !l.IsSpared()) {
			p := l.NoteLocked()
			p.Note = !model.ReadsInventoryValues.In(c.site.Edition)
			warnings = append(warnings, p)
		}
	}
	return warnings
}

// StopForVaults stops each host on which a default or a lower value might take the place of one in a vault that stays closed.
func (c *Cargo) StopForVaults() {
	if !model.StopsForClosedVaults.In(c.site.Edition) {
		return
	}
	given := c.findGiven(nil) // the inventory wins over the environment
	for i := range c.selected {
		h := &c.selected[i]
		if h.Stopped != nil {
			continue
		}
		found := c.checked[h.Name]
		closed, names := h.ListReplaceable(found.VariableNames, c.inspector.findUsed(h, found.mayLookUpMore()), c.inspector.peers.listEncrypted)
		if names = slices.DeleteFunc(names, func(name string) bool { return given[name] }); len(names) > 0 {
			h.Stopped = &vault.Locked{Err: fmt.Errorf("%s: it may hold %s, but %s", closed.Path, model.ListPaths(names), model.AdviceOf(closed.Locked()))}
		}
	}
}

var (
	loginName    = model.Pattern(`^ansible_(ssh_)?(host|user|port|private_key_file)$`)
	passwordName = model.Pattern(`^ansible_\w*pass`)
)

// warnOfVariable returns the zero value for a variable that settle reads, or that does not matter.
func (c *Cargo) warnOfVariable(l *hosts.Layer, v hosts.Variable, declared []string, isSudo bool) model.Problem {
	p := model.Problem{Pos: v.Pos, Note: true, Advice: model.Advice{Message: "settle does not read " + v.Name + " from an Ansible inventory"}}
	if l.IsFile {
		p.Message = "settle does not read " + v.Name + " from group_vars and host_vars"
	}
	switch isDeclared := slices.Contains(declared, v.Name); {
	case loginName().MatchString(v.Name) && !isDeclared:
		return model.Problem{}
	case slices.Contains([]string{"ansible_password", "ansible_ssh_pass", "ansible_ssh_password"}, v.Name):
		p.Suggestion = "ssh asks on a terminal, or use a key"
	case model.ReadsInventoryValues.In(c.site.Edition):
		return c.noteNearMiss(v, declared)
	case v.HasSops() && c.isGivenElsewhere(v.Name): // no edition would take this value
		return model.Problem{}
	case isDeclared:
		p.Note, p.Suggestion = false, "write edition: 2, or give it with --var"
	case v.Name == "ansible_become" && v.IsTrue() && !isSudo:
		p.Suggestion = "give --sudo, or write edition: 2"
	case strings.HasPrefix(v.Name, "ansible_ssh_") || v.Name == "ansible_connection":
		p.Suggestion = "it connects with ssh, as ~/.ssh/config says"
	default:
		return c.noteNearMiss(v, declared)
	}
	return p
}

// isGivenElsewhere reports whether a variable has a value on every host that is neither a default nor the inventory's.
func (c *Cargo) isGivenElsewhere(name string) bool {
	for _, found := range c.checked {
		if found != nil && !slices.Contains(found.GivenNames, name) {
			return false
		}
	}
	return true
}

// noteNearMiss notes a variable that stays behind, and is one letter away from one that no host has.
func (c *Cargo) noteNearMiss(v hosts.Variable, declared []string) model.Problem {
	const shortest = 5
	if len(v.Name) < shortest || c.inspector.isUsed(v.Name) || slices.Contains(declared, v.Name) {
		return model.Problem{}
	}
	meant, _ := spelling.Closest(v.Name, declared, 2)
	if meant == "" || slices.ContainsFunc(c.selected, func(h hosts.Host) bool {
		return slices.Contains(h.Names(), meant) && slices.Contains(h.Names(), v.Name)
	}) {
		return model.Problem{}
	}
	return model.Problem{Pos: v.Pos, Note: true, Advice: model.Advice{Message: "no variable is called " + v.Name, Suggestion: entry.DidYouMean(meant)}}
}

// findGiven returns the variables that have a value from the operator, which would win anyway.
func (c *Cargo) findGiven(environ []string) map[string]bool {
	given := map[string]bool{}
	for _, v := range c.Inputs.Vars {
		given[v.Key] = true
	}
	for _, pair := range environ {
		name, _, _ := strings.Cut(strings.TrimPrefix(pair, "SETTLE_VAR_"), "=")
		given[name] = true
	}
	for _, file := range c.Inputs.VarFiles {
		variables, _ := hosts.ListVariables(file.Path, file.Bytes) // loading reports a mistake
		for _, v := range variables {
			given[v.Name] = true
		}
	}
	return given
}
