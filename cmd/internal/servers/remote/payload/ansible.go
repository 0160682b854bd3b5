package payload

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// listAnsibleLayers returns the selected hosts' Ansible variable sources, such as group_vars files, without duplicates.
func (p *Payload) listAnsibleLayers() (layers []*hosts.Layer) {
	seen := map[*hosts.Layer]bool{}
	for i := range p.selected {
		for _, l := range p.selected[i].Layers {
			isGiven := slices.ContainsFunc(p.Inputs.VarFiles, func(f manifests.ValueFile) bool { return strings.TrimPrefix(f.Path, "./") == l.Path })
			if l.IsAnsible && !seen[l] && !isGiven {
				seen[l], layers = true, append(layers, l)
			}
		}
	}
	return layers
}

// WarnOfInventory returns a warning for each Ansible inventory variable that would matter, but that settle does not read.
// Most are notes, which do not fail --strict.
func (p *Payload) WarnOfInventory() model.Problems {
	warnings, layers := slices.Concat(p.inventory.Notes, p.noteStale()), p.listAnsibleLayers()
	if p.site.HasHosts && p.Sources == nil {
		warnings = append(warnings, model.Problem{
			File:    p.Path,
			Message: "with --ssh, the hosts have none of the groups and values that hosts in the manifest gives them", Suggestion: "select them with --limit",
		})
	}
	if len(layers) == 0 {
		return warnings
	}
	warnings = append(warnings, p.WarnOfVaults()...)
	declared, isSaid := manifests.Variables(p.inspector.src), p.findGiven(p.inspector.environ)
	for _, l := range layers {
		for _, v := range l.Variables() {
			if isSaid[v.Name] {
				continue
			}
			if problem := p.warnOfVariable(l, v, declared); problem.Message != "" {
				isSaid[v.Name], warnings = true, append(warnings, problem)
			}
		}
	}
	return warnings
}

// WarnOfVaults returns a warning for each inventory vault that was not decrypted.
func (p *Payload) WarnOfVaults() (warnings model.Problems) {
	for _, l := range p.listAnsibleLayers() {
		if l.Locked() != nil && !l.IsSpared() {
			problem := l.NoteLocked()
			problem.Note = false
			warnings = append(warnings, problem)
		}
	}
	return warnings
}

// StopForVaults blocks the run on each host where an undecrypted vault might override a variable. Otherwise a default or
// lower-precedence value would be used instead.
func (p *Payload) StopForVaults() {
	given := p.findGiven(nil) // nil: the inventory overrides environment variables
	for i := range p.selected {
		h := &p.selected[i]
		if h.Stopped != nil {
			continue
		}
		found := p.checked[h.Name]
		closed, names := h.ListReplaceable(found.VariableNames, p.inspector.findUsed(h, found.mayLookUpMore()), p.inspector.peers.listEncrypted)
		names = slices.DeleteFunc(names, func(name string) bool { return given[name] })
		if closed != nil && len(names) == 0 && slices.ContainsFunc(slices.Concat(found.Texts, found.listJinja()), toleratesUndefined().Match) {
			names = []string{"a variable that Jinja reads with default or defined"}
		}
		if len(names) > 0 {
			h.Stopped = &vault.Locked{Err: fmt.Errorf("%s: it may hold %s, but %s", closed.Path, model.ListPaths(names), model.AdviceOf(closed.Locked()))}
		}
	}
}

// toleratesUndefined matches Jinja that goes on without a variable. Such a variable need not be declared, so an undecrypted
// vault might be its only source.
var toleratesUndefined = model.Pattern(`\|\s*(default|d)\b|\bis\s+(not\s+)?(un)?defined\b`)

var (
	loginName    = model.Pattern(`^ansible_(ssh_)?(host|user|port|private_key_file)$`)
	passwordName = model.Pattern(`^ansible_\w*pass`)
)

// warnOfVariable returns a warning that settle ignores v. It returns the zero value if settle reads v, or v does not
// matter.
func (p *Payload) warnOfVariable(l *hosts.Layer, v hosts.Variable, declared []string) model.Problem {
	if loginName().MatchString(v.Name) && !slices.Contains(declared, v.Name) {
		return model.Problem{}
	}
	if !slices.Contains([]string{"ansible_password", "ansible_ssh_pass", "ansible_ssh_password"}, v.Name) {
		return p.noteNearMiss(v, declared)
	}
	source := "an Ansible inventory"
	if l.IsFile {
		source = "group_vars and host_vars"
	}
	return model.Problem{
		Pos: v.Pos, Note: true,
		Message: "settle does not read " + v.Name + " from " + source, Suggestion: "ssh asks on a terminal, or use a key",
	}
}

// noteNearMiss returns a note if an unused inventory variable looks like a misspelling of a declared variable, and no host
// sets both.
func (p *Payload) noteNearMiss(v hosts.Variable, declared []string) model.Problem {
	const shortest = 5
	if len(v.Name) < shortest || p.inspector.isUsed(v.Name) || slices.Contains(declared, v.Name) {
		return model.Problem{}
	}
	meant, _ := spelling.Closest(v.Name, declared, 2)
	if meant == "" || slices.ContainsFunc(p.selected, func(h hosts.Host) bool {
		return slices.Contains(h.Names(), meant) && slices.Contains(h.Names(), v.Name)
	}) {
		return model.Problem{}
	}
	return model.Problem{Pos: v.Pos, Note: true, Message: "no variable is called " + v.Name, Suggestion: entry.DidYouMean(meant)}
}

// findGiven returns the variables set by --var, --var-file or environ. Callers treat these as overriding the inventory.
func (p *Payload) findGiven(environ []string) map[string]bool {
	given := map[string]bool{}
	for _, v := range p.Inputs.Vars {
		given[v.Key] = true
	}
	for _, pair := range environ {
		name, _, _ := strings.Cut(strings.TrimPrefix(pair, "SETTLE_VAR_"), "=")
		given[name] = true
	}
	for _, file := range p.Inputs.VarFiles {
		variables, _ := hosts.ListVariables(file.Path, file.Bytes) // errors are reported when the manifest is loaded
		for _, v := range variables {
			given[v.Name] = true
		}
	}
	return given
}
