package resources

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// traits say how a type stands to the others: see the fields of model.Type.
type traits struct {
	named     string // the property that is model.ForName
	suffix    string
	identity  []string // default: named
	overlaps  bool
	refreshed bool
	verbs     model.Verbs
}

var traitsOf = map[string]traits{
	"file":       {named: "path"},
	"repository": {named: "repository"},
	"user":       {named: "user"},
	"group":      {named: "group"},
	"line":       {named: "path", identity: []string{"path", "line", "match", "section"}},
	"block":      {named: "path", identity: []string{"path", "name"}},
	"archive":    {named: "path", identity: []string{"path", "url", "extract_parent"}, overlaps: true},
	"provision":  {named: "identity", identity: []string{}}, // it runs a helper, so it counts as a command
	"package": {
		named: "package", overlaps: true,
		verbs: model.Verbs{model.ActionCreate: {Future: "install", Past: "installed"}},
	},
	"service": {
		named: "unit", suffix: ".service", refreshed: true,
		verbs: model.Verbs{model.ActionCreate: {Future: "start", Past: "started"}, model.ActionRemove: {Future: "stop", Past: "stopped"}},
	},
}

// withTraits returns a type with its traits.
func withTraits(t model.Type) model.Type {
	traits, ok := traitsOf[t.Name]
	if !ok {
		return t
	}
	if t.Identity = traits.identity; t.Identity == nil {
		t.Identity = []string{traits.named}
	}
	t.Overlaps, t.Refreshed, t.Verbs = traits.overlaps, traits.refreshed, traits.verbs
	t.Properties = slices.Clone(t.Properties)
	named := &t.Properties[slices.IndexFunc(t.Properties, func(p model.Property) bool { return p.Name == traits.named })]
	named.Purpose, named.Suffix = model.ForName, traits.suffix
	return t
}
