package render

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// renderChecks renders the manifest's `checks` or `alerts`, as selected by name, or returns nil if there are none. It omits
// entries that depend on a fact that has not been read yet.
func renderChecks(in Input, name string) *yaml.Node {
	key := schema.QuestionKeys[slices.IndexFunc(schema.QuestionKeys, func(k schema.QuestionKey) bool { return k.Name == name })]
	isOfKey := func(c entry.Check) bool { return strings.HasPrefix(c.ID, key.Prefix) }
	if !slices.ContainsFunc(in.Checks, isOfKey) {
		return nil
	}
	isRendered := make(map[string]bool, len(in.Bodies))
	for i := range in.Bodies {
		isRendered[in.Bodies[i].Ref.String()] = true
	}
	v, all := key.NewVocabulary(nil), &yaml.Node{Kind: yaml.MappingNode}
	for i := range in.Checks {
		c := &in.Checks[i]
		if c.Spec == nil || !isOfKey(*c) {
			continue
		}
		body, covers := c.Body, renderCovers(c, isRendered)
		delete(body.Values, "when")
		delete(body.Values, "covers")
		if len(covers.Items) > 0 {
			body.Values["covers"] = covers
		} else if c.HasCovers && !c.IsAlert() {
			body.Values["undo"] = model.Value{Text: "false"}
		}
		startsBesideItsFile := body.Has("command") && !body.Has("cwd") && !body.Has("user")
		if body.Dir != in.Dir && startsBesideItsFile {
			body.Values["cwd"] = model.Value{Text: body.Dir, Quoted: true}
		}
		name := textNode(escape(strings.TrimPrefix(c.ID, key.Prefix)), true)
		all.Content = append(all.Content, name, renderProperties(v, body, in.Dir))
	}
	return flowIfEmpty(all)
}

func renderCovers(c *entry.Check, isRendered map[string]bool) model.Value {
	covers := model.Value{Shape: model.List}
	if c.CoversAll {
		covers.Items = []model.Value{{Text: "all"}}
	}
	for _, id := range c.ListUndone() {
		if isRendered[id] {
			covers.Items = append(covers.Items, model.Value{Text: id, Quoted: true})
		}
	}
	return covers
}
