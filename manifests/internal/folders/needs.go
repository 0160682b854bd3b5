package folders

import (
	"cmp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// Need lists the objects of one kind, such as users, that a type's script depends on.
type Need struct {
	Kind  string       // a model.Object kind
	Names []*yaml.Node // unevaluated strings
}

// needKeys are the keys allowed under `needs`. Each is the plural of an object kind.
var needKeys = []string{"users", "groups", "paths", "programs", "sources"}

func (r reader) readNeeds(n *yaml.Node) {
	if n.Kind != yaml.MappingNode {
		_, _ = r.shape("needs").RefuseForm(n, "a map", "write {programs: [git]}, or users, groups or paths")
		return
	}
	r.values["needs"] = r.shape("needs").ValueAt(n)
	for key, under := range parse.Pairs(n) {
		if !slices.Contains(needKeys, key.Value) {
			near := entry.DidYouMean(schema.Near(key.Value, needKeys, schema.ChoiceSynonyms))
			r.refuse("needs", key, "unknown key "+parse.Quote(key.Value), cmp.Or(near, "needs has "+strings.Join(needKeys, ", ")+"; name other resources under after"))
			continue
		}
		if parse.IsNull(under) {
			continue
		}
		if _, ok := r.shape("needs").Read(&model.Property{Name: key.Value, Kind: model.Lines}, under); ok {
			r.folder.Needs = append(r.folder.Needs, Need{strings.TrimSuffix(key.Value, "s"), listNodes(under)})
		}
	}
}
