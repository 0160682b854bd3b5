package resources

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// traits are extra settings for a built-in type. withTraits copies them into its model.Type.
type traits struct {
	named     string // the property that defaults to the resource's name
	suffix    string
	identity  []string // defaults to named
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
	"provision":  {named: "identity", identity: []string{}}, // runs a helper, so like a command it is never merged
	"package": {
		named: "package", overlaps: true,
		verbs: model.Verbs{model.ActionCreate: {Future: "install", Past: "installed"}},
	},
	"service": {
		named: "unit", suffix: ".service", refreshed: true,
		verbs: model.Verbs{model.ActionCreate: {Future: "start", Past: "started"}, model.ActionRemove: {Future: "stop", Past: "stopped"}},
	},
}

func withTraits(t model.Type) model.Type {
	traits, ok := traitsOf[t.Name]
	if !ok {
		return t
	}
	if t.Identity = traits.identity; t.Identity == nil {
		t.Identity = []string{traits.named}
	}
	t.Overlaps, t.Refreshed, t.Verbs = traits.overlaps, traits.refreshed, traits.verbs
	t.DeclareAbsent = declareAbsent
	t.Properties = slices.Clone(t.Properties)
	named := &t.Properties[slices.IndexFunc(t.Properties, func(p model.Property) bool { return p.Name == traits.named })]
	named.Purpose, named.Suffix = model.ForName, traits.suffix
	return t
}

// declareAbsent implements model.Type.DeclareAbsent for the types written in Go.
func declareAbsent(left model.Leftover) (name string, properties []string) {
	switch {
	case model.IsPiece(left.Part), left.Kind == model.ObjectMembership: // the ownership record lacks the text or other groups
		return "", nil
	case left.Kind == model.ObjectUnit:
		return left.Name, []string{"ensure: stopped", "enable: false"}
	case slices.Contains(left.Proofs, model.ProofOfDirectory):
		return left.Name, []string{"ensure: absent", "force: true"}
	}
	return left.Name, []string{"ensure: absent"}
}
