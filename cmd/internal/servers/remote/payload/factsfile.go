package payload

import (
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/factsfile"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Facts returns the file of gathered facts. Its values may be replaced while no host is running; call Check again
// afterwards.
func (p *Payload) Facts() *factsfile.File { return p.inspector.peers.facts }

// ForeseePeers returns the data about other hosts that h is predicted to read, based on the local load in Check.
func (p *Payload) ForeseePeers(h *hosts.Host) manifests.Peers {
	if found := p.checked[h.Name]; found != nil {
		return found.Peers
	}
	return manifests.Peers{}
}

// readFacts returns the gathered value of a fact for each host in ids.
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

// CheckWithoutHosts returns an error if the manifest has gathered facts. It is for runs without the inventory file. Loading
// cannot detect this, because without groups a template never reaches another host's facts.
func CheckWithoutHosts(manifest string, head project.Head) model.Problems {
	f := factsfile.Open(head.Hosts, manifest, head.Name).Inherit(head.FormerName)
	if f.IsOurs && (len(f.Values) > 0 || len(f.Problems) > 0 || f.HasStages(head.Name)) {
		return model.Problems{manifests.RefuseWithoutHosts(model.Pos{File: manifest})}
	}
	return nil
}

// checkFacts returns errors about gathered facts that affect all hosts, and that may cause their other errors.
func (p *Payload) checkFacts() model.Problems {
	switch f := p.Facts(); {
	case f.IsOurs:
		return f.Problems
	case f.Path != "":
		return nil
	}
	for i := range p.selected {
		switch peers := p.ForeseePeers(&p.selected[i]); {
		case peers.FirstUse != model.Pos{}:
			return model.Problems{manifests.RefuseWithoutHosts(peers.FirstUse)}
		case peers.HostVars != model.Pos{} && p.Sources == nil && p.site.HasHosts:
			return model.Problems{project.RefuseHostVars(peers.HostVars)}
		}
	}
	return CheckWithoutHosts(p.Path, p.site.Head)
}

// ListMissingFacts returns an error for each fact that a host needs but the facts file lacks.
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
