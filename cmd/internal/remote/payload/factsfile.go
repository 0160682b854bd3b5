package payload

import (
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/remote/factsfile"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Facts returns the file of facts. Its values may be replaced while no host is running; call Check after that.
func (p *Payload) Facts() *factsfile.File { return p.inspector.peers.facts }

// ForeseePeers returns what a host reads of the others, as far as Check could tell without the host.
func (p *Payload) ForeseePeers(h *hosts.Host) manifests.Peers {
	if found := p.checked[h.Name]; found != nil {
		return found.Peers
	}
	return manifests.Peers{}
}

// readFacts returns the gathered values of one fact.
func (p *peers) readFacts(name string, ids []string) []manifests.InventoryValue {
	values := make([]manifests.InventoryValue, len(ids))
	for i, id := range ids {
		values[i].YAML = p.facts.Values[id][name]
		if len(p.facts.Problems) > 0 {
			values[i].Problem = p.facts.Problems[0].String()
		}
	}
	return values
}

// CheckWithoutHosts refuses a manifest for which facts have been gathered, in a run without its file of hosts.
// A load cannot tell: without the groups, a template never comes to another host.
func CheckWithoutHosts(manifest string, head project.Head) model.Problems {
	f := factsfile.Open(head.Hosts, manifest, head.Name).Inherit(head.FormerName)
	if f.IsOurs && (len(f.Values) > 0 || len(f.Problems) > 0) {
		return model.Problems{manifests.RefuseWithoutHosts(model.Pos{File: manifest})}
	}
	return nil
}

// checkFacts returns the problems that stop all hosts, and from which their other problems may follow.
func (p *Payload) checkFacts() model.Problems {
	switch f := p.Facts(); {
	case f.IsOurs:
		return f.Problems
	case f.Path != "":
		return nil
	}
	for i := range p.selected {
		if at := p.ForeseePeers(&p.selected[i]).FirstUse; at != (model.Pos{}) {
			return model.Problems{manifests.RefuseWithoutHosts(at)}
		}
	}
	return CheckWithoutHosts(p.Path, p.site.Head)
}

// ListMissingFacts returns a problem for each value that a host needs, and that the file lacks.
func (p *Payload) ListMissingFacts() (problems model.Problems) {
	seen := map[model.Problem]bool{}
	for i := range p.selected {
		for _, problem := range p.ForeseePeers(&p.selected[i]).Problems {
			if !seen[problem] {
				seen[problem], problems = true, append(problems, problem)
			}
		}
	}
	return problems
}
