package cargo

import (
	"github.com/settle-cm/settle/cmd/internal/remote/gathered"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Facts returns the file of facts. Its values may be replaced while no host is running; call Check after that.
func (c *Cargo) Facts() *gathered.File { return c.inspector.peers.facts }

// ForeseePeers returns what a host reads of the others, as far as Check could tell without the host.
func (c *Cargo) ForeseePeers(h *hosts.Host) manifests.Peers {
	if found := c.checked[h.Name]; found != nil {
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
func CheckWithoutHosts(manifest string, head site.Head) model.Problems {
	f := gathered.Open(head.Hosts, manifest, head.Name)
	if f.IsOurs && (len(f.Values) > 0 || len(f.Problems) > 0) {
		return model.Problems{manifests.RefuseWithoutHosts(model.Pos{File: manifest})}
	}
	return nil
}

// checkFacts returns the problems that stop all hosts, and from which their other problems may follow.
func (c *Cargo) checkFacts() model.Problems {
	switch f := c.Facts(); {
	case f.IsOurs:
		return f.Problems
	case f.Path != "":
		return nil
	}
	for i := range c.selected {
		if at := c.ForeseePeers(&c.selected[i]).FirstUse; at != (model.Pos{}) {
			return model.Problems{manifests.RefuseWithoutHosts(at)}
		}
	}
	return CheckWithoutHosts(c.Path, c.site.Head)
}

// ListMissingFacts returns a problem for each value that a host needs, and that the file lacks.
func (c *Cargo) ListMissingFacts() (problems model.Problems) {
	seen := map[model.Problem]bool{}
	for i := range c.selected {
		for _, p := range c.ForeseePeers(&c.selected[i]).Problems {
			if !seen[p] {
				seen[p], problems = true, append(problems, p)
			}
		}
	}
	return problems
}
