package inventory

import (
	"cmp"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// Peers records the facts of other hosts that one load has read. The zero value is ready for use.
type Peers struct {
	Reads       []Read    // each fact once, in the order of their first use
	FirstUse    model.Pos // first use of a fact under inventory.hosts, or zero
	HasMissing  bool      // some entry of Reads has no value
	ReadsGroups bool

	hosts   map[string]int     // index of each host in the group "all"
	columns map[string][]Value // values for all hosts, by fact name
	values  map[outside.PeerFact]any
}

// Read is the first use of a fact of another host.
type Read struct {
	Fact outside.PeerFact
	Pos  model.Pos
	JSON string // "" for a missing value
}

// IsOwnFact reports whether a host's fact is read from this machine, rather than from the file of gathered facts.
func IsOwnFact(inv *Inventory, host, name string) bool {
	return host == inv.Name && (!inv.IsPreview || inv.Gathered[name] == "")
}

// NoteUse records the first source position that needs the file of gathered facts.
func (p *Peers) NoteUse(pos model.Pos) { p.FirstUse = cmp.Or(p.FirstUse, pos) }

// Read returns a gathered fact of another host, or nil if it is missing.
func (p *Peers) Read(inv *Inventory, fact outside.PeerFact, pos model.Pos, spend *budget.Budget) (any, *model.Advice) {
	if v, isRead := p.values[fact]; isRead {
		return v, nil
	}
	text, mistake := p.find(inv, fact)
	if mistake != nil {
		return nil, mistake
	}
	var v any
	if text != "" {
		parsed, err := outside.ParseFact(text, "json", spend)
		if err != nil {
			return nil, &model.Advice{Message: "read " + fact.String() + ": " + err.Error()}
		}
		v = MarkAsData(parsed)
	}
	p.values = entry.Put(p.values, fact, v)
	p.Reads = append(p.Reads, Read{fact, pos, text})
	p.HasMissing = p.HasMissing || v == nil
	return v, nil
}

// find returns a fact as JSON. It fetches the fact for all hosts at once, because over ssh a loop would otherwise need one
// round trip per host.
func (p *Peers) find(inv *Inventory, fact outside.PeerFact) (string, *model.Advice) {
	groups := inv.Groups()
	if len(groups) == 0 {
		return "", &model.Advice{Message: noGroups}
	}
	all := groups[0].Hosts
	if p.hosts == nil {
		for i, host := range all {
			p.hosts = entry.Put(p.hosts, host, i)
		}
	}
	at, isKnown := p.hosts[fact.Host]
	if !isKnown {
		return "", &model.Advice{Message: "the inventory has no host " + parse.Quote(fact.Host), Suggestion: entry.DidYouMean(spelling.Suggest(fact.Host, all))}
	}
	if p.columns[fact.Name] == nil {
		p.columns = entry.Put(p.columns, fact.Name, inv.Values(outside.FactVariable+fact.Name, all))
	}
	v := p.columns[fact.Name][at]
	if v.Problem != "" {
		return "", &model.Advice{Message: v.Problem}
	}
	return v.YAML, nil
}

// MarkAsData marks strings that contain "{" as !unsafe, so that Jinja does not render them. It modifies lists and maps in
// place.
func MarkAsData(v any) any {
	switch v := v.(type) {
	case string:
		if strings.Contains(v, "{") {
			return value.Spelled{Text: v, How: value.Unsafe}
		}
	case []any:
		for i := range v {
			v[i] = MarkAsData(v[i])
		}
	case value.Map:
		for i := range v {
			v[i].Value = MarkAsData(v[i].Value)
		}
	}
	return v
}
