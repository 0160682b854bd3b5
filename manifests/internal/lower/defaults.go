package lower

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model/value"
)

// offerDefaults makes the manifest's `defaults` available to a script type when its objects are pruned. They are evaluated
// lazily, so that an unused default causes no error.
func offerDefaults(f *folders.Folder, sections []decode.Section, env *eval.Env) {
	if f.Program == nil || f.Program.Defaults != nil {
		return
	}
	for _, s := range sections {
		nodes := listDefaults(s, f.Name)
		if s.Off != "" || len(nodes) == 0 {
			continue
		}
		frame := eval.Frame{File: s.File, Dir: s.Dir, Scope: s.Scope, MayBeOff: true}
		f.Program.Defaults = func() (values value.Map) {
			for _, n := range nodes {
				isOfList := n != parse.Lookup(s.Defaults, f.Name) // one list's defaults; the pruned object may have been in another list
				for key, under := range parse.Pairs(n) {
					_, isKnown := values.At(key.Value)
					isSecret := slices.ContainsFunc(f.Variables, func(v folders.Variable) bool { return v.Name == key.Value && v.Secret })
					if isKnown || isOfList && !isSecret || eval.VariesByResource(under) {
						continue
					}
					if v, _, ok := env.Evaluate(frame.In(key.Value), under); ok && v != nil {
						values = append(values, value.Entry{Key: key.Value, Value: v})
					}
				}
			}
			return values
		}
		return
	}
}

// listDefaults returns a file's `defaults` nodes for a type: first the per-list ones, then the file-wide one.
func listDefaults(s decode.Section, typ string) (nodes []*yaml.Node) {
	for i := 0; s.Entries != nil && i < len(s.Entries.Content); i++ {
		list := parse.Lookup(parse.Target(s.Entries.Content[i]), typ)
		for j := 0; list != nil && j < len(list.Content); j++ {
			nodes = append(nodes, parse.Lookup(parse.Target(list.Content[j]), schema.Reserved))
		}
	}
	return slices.DeleteFunc(append(nodes, parse.Lookup(s.Defaults, typ)), func(n *yaml.Node) bool { return n == nil })
}
