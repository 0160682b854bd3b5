package templates

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/internal/ansible/inventory"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/ansiblefacts"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

var (
	harmlessHostVars = model.Pattern(`(?s)\{#.*?#\}|hostvars\[\s*inventory_hostname\s*\]`)
	jinjaCode        = model.Pattern(`(?s)\{\{.*?\}\}|\{%.*?%\}`)
)

// noteHostVars records the first template that uses hostvars for another host. It searches the source, because a loop over
// other hosts never runs if the inventory has none.
func (r *rendering) noteHostVars(path, text string) {
	hasHostVars := func(s string) bool { return strings.Contains(s, "hostvars") }
	if hasHostVars(text) && slices.ContainsFunc(jinjaCode().FindAllString(harmlessHostVars().ReplaceAllString(text, ""), -1), hasHostVars) {
		r.set.HostVars = cmp.Or(r.set.HostVars, model.Pos{File: path})
	}
}

// hostFacts implements inventory.Facts for one rendering.
type hostFacts struct {
	r   *rendering
	inv *inventory.Inventory
}

func (h hostFacts) Declared(host, name string) (v py.Value, isShared bool) {
	isShared, note := h.r.Values.Shares(name)
	if note != nil {
		h.r.Sink.Note(h.r.Problem(h.r.Path.Pos, note.Message, note.Suggestion))
	}
	if !isShared {
		return nil, false
	}
	return h.read(host, name, converter{}.convert), true
}

func (h hostFacts) OfAnsible(host, name string) py.Value {
	switch {
	case inventory.IsOwnFact(h.inv, host, name):
		h.r.readsPeers = true
		return h.r.fact(name)
	case name == "ansible_facts":
		return &py.Object{What: "the set of facts of " + host, IsMap: true, Get: func(name string) py.Value { return h.OfAnsible(host, "ansible_"+name) }}
	}
	return h.read(host, name, func(v any) py.Value { return ansiblefacts.Import(name, v) })
}

// read returns a fact of another host. If the fact is missing, read returns nil and marks the template's output as
// unusable.
func (h hostFacts) read(host, name string, convert func(any) py.Value) py.Value {
	h.r.readsPeers = true
	v, mistake, ok := h.r.Values.PeerFact(host, name)
	if mistake != nil {
		panic(py.Errorf("%s", mistake.Message).Suggest(mistake.Suggestion))
	}
	if !ok {
		h.r.unknown = true
		return nil
	}
	return convert(v)
}
