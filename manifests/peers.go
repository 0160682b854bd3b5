package manifests

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/jinja/ansiblefacts"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// PeerFact names a fact of another host.
type PeerFact = outside.PeerFact

// Peers says what a manifest reads of other hosts.
type Peers struct {
	Reads    []PeerFact
	Missing  []PeerFact     // those without a value that this host needs; they are failed facts in Result.Facts
	Problems model.Problems // one for each of Missing, for the commands that run nothing

	FirstUse    model.Pos // a place that names such a fact, also if this load has not come to it; zero for none
	HostVars    model.Pos // a template that names hostvars for another host; zero for none
	ReadsGroups bool
}

// RefuseWithoutHosts returns the problem of a manifest that reads facts of other hosts at a place, in a run without a file of hosts.
func RefuseWithoutHosts(at model.Pos) model.Problem {
	return entry.Subject{}.Problem(at, "the manifest reads facts of other hosts, so the run has to know which host of a file of hosts it is for",
		"on one of the hosts give --as NAME, or for the timer SETTLE_AS=NAME in /etc/default/settle; over ssh select hosts with --limit, not with --ssh")
}

// SharedFact is a declared fact with share: true.
type SharedFact struct {
	ID     string
	Reader model.FactReader                 // nil while its declaration waits for another fact
	Parse  func(model.Reading) (any, error) // applies its format and its default
}

// ReadBuiltInFact returns a built-in fact of this machine by its name in a PeerFact, and nil if the machine has no such fact.
func ReadBuiltInFact(in Inputs, name string) (any, error) {
	own := outside.Facts{Host: in.Host}
	if err := own.Gather(); err != nil {
		return nil, err
	}
	if ansiblefacts.MayHave(name) {
		return (&ansiblefacts.Machine{Host: own.All, Ask: in.AnsibleFact}).Export(name), nil
	}
	path := strings.SplitN(name, ".", 2)
	if v, steps := value.At(own.All, path); steps == len(path) {
		return v, nil
	}
	return nil, nil
}

// findShared finds the facts that Source.Shared names, while the facts are still among the resources.
func (l *loaded) findShared() {
	for _, name := range l.src.Shared {
		var fact SharedFact
		fact.ID, fact.Parse = l.env.FindShared(name)
		at := slices.Index(l.entries.IDs, fact.ID)
		if at < 0 {
			continue
		}
		fact.Reader, _ = l.entries.Resources[at].Spec.(model.FactReader)
		l.shared = entry.Put(l.shared, name, fact)
		if fact.Reader == nil && l.src.NeedsShared {
			l.env.WantFacts([]string{fact.ID})
		}
	}
}

// bindPeers makes the values of other hosts a part of the manifest's hash, and so of a saved plan.
func (l *loaded) bindPeers() {
	for _, read := range l.env.Peers().Reads {
		l.env.Bind(read.Fact.ID(), read.JSON)
	}
}

// describePeers returns Result.Peers, and a failed fact for each missing value that something waits for.
func (l *loaded) describePeers() (p Peers, failed []model.Fact) {
	found := l.env.Peers()
	p.FirstUse, p.ReadsGroups = cmp.Or(found.FirstUse, l.findNamedFact()), found.ReadsGroups
	var sharesFact bool
	if p.HostVars, sharesFact = l.env.FindHostVars(); sharesFact { // else the template may be right on a machine on its own
		p.FirstUse = cmp.Or(p.FirstUse, p.HostVars)
	}
	var awaited map[string]bool
	if found.HasMissing {
		awaited = l.listAwaited()
	}
	for _, read := range found.Reads {
		p.Reads = append(p.Reads, read.Fact)
		if !awaited[read.Fact.ID()] {
			continue
		}
		problem := entry.Subject{}.Problem(read.Pos, "the fact "+read.Fact.String()+" has not been gathered", "run settle gather")
		p.Missing, p.Problems = append(p.Missing, read.Fact), append(p.Problems, problem)
		failed = append(failed, model.Fact{ID: read.Fact.ID(), Name: read.Fact.String(), Err: errors.New(problem.Advice.String())})
	}
	return p, failed
}

// listAwaited returns the ids of the facts that a resource, a check or a key waits for.
func (l *loaded) listAwaited() map[string]bool {
	awaited := map[string]bool{}
	add := func(ids []string) {
		for _, id := range ids {
			awaited[id] = true
		}
	}
	add(l.env.WantedFacts())
	for i := range l.manifest.Resources {
		if w, waits := l.manifest.Resources[i].Spec.(*model.Waiting); waits {
			add(w.Facts)
		}
	}
	return awaited
}

var (
	namedFact  = model.Pattern(`(^|[^\w."'])inventory\.hosts(\.[\w-]+|\[([^\[\]]|\[[^\[\]]*\])+\])\??\.facts\b`)
	codeInText = model.Pattern(`\$\{([^{}]|\{[^{}]*\})*\}`)
)

// findNamedFact searches the text, because a loop over a group evaluates nothing in a run that knows no groups.
func (l *loaded) findNamedFact() model.Pos {
	for _, f := range append(l.sources.parsed(), l.typeFiles...) {
		if f.Root == nil || !strings.Contains(f.Text.All, ".facts") || !model.ShowsInventory.In(cmp.Or(f.Edition, l.manifest.Edition)) {
			continue
		}
		if n := findFactInCode(f.Root, false); n != nil {
			return f.Pos(n)
		}
	}
	return model.Pos{}
}

// findFactInCode returns the first expression or condition below a node that names a fact of a host, or nil.
func findFactInCode(n *yaml.Node, isCondition bool) *yaml.Node {
	code := []string{n.Value}
	if !isCondition {
		code = codeInText().FindAllString(strings.ReplaceAll(n.Value, "$${", ""), -1)
	}
	if slices.ContainsFunc(code, namedFact().MatchString) {
		return n
	}
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode {
			isCondition = i%2 == 1 && n.Content[i-1].Value == "when"
		}
		if found := findFactInCode(child, isCondition); found != nil {
			return found
		}
	}
	return nil
}
