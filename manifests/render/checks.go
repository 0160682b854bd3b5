package render

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// renderChecks returns the checks that wait for no fact, with the resources that they cover.
func renderChecks(in Input) *yaml.Node {
	isRendered := make(map[string]bool, len(in.Bodies))
	for i := range in.Bodies {
		isRendered[in.Bodies[i].Ref.String()] = true
	}
	v, all := schema.NewCheckVocabulary(nil), &yaml.Node{Kind: yaml.MappingNode}
	for i := range in.Checks {
		c := &in.Checks[i]
		if c.Spec == nil {
			continue
		}
		body, covers := c.Body, model.Value{Shape: model.List}
		for _, id := range c.Covers {
			if isRendered[id] {
				covers.Items = append(covers.Items, model.Value{Text: id, Quoted: true})
			}
		}
		delete(body.Values, "when")
		delete(body.Values, "covers")
		if len(covers.Items) > 0 {
			body.Values["covers"] = covers
		} else if c.HasCovers {
			body.Values["undo"] = model.Value{Text: "false"}
		}
		startsBesideItsFile := body.Has("command") && !body.Has("cwd") && !body.Has("user")
		if body.Dir != in.Dir && startsBesideItsFile {
			body.Values["cwd"] = model.Value{Text: body.Dir, Quoted: true}
		}
		name := textNode(escape(strings.TrimPrefix(c.ID, model.CheckPrefix)), true)
		all.Content = append(all.Content, name, renderProperties(v, body, in.Dir))
	}
	return flowIfEmpty(all)
}
