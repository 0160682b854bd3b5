package manifests

import (
	"slices"
	"sync"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
)

// newEnvOfTypes returns an environment in which types are only read, for no machine.
func (src *Source) newEnvOfTypes(main *parse.File, sink *entry.Sink) *eval.Env {
	return eval.New(outside.Inputs{ReadFile: src.readFile(), List: src.List, Edition: main.Edition, Foreign: true}, nil, false, sink)
}

// findInRoles returns functions that test for and list the names that the types of the project have among a role's defaults.
// Values are given before types are read, so the first call reads all types. Only an undeclared name causes one.
func (src *Source) findInRoles(main *parse.File) (has func(name string) bool, list func() []string) {
	list = sync.OnceValue(func() []string {
		ignored, types := entry.NewSink(src.Path), schema.NewTypes(nil)
		env := src.newEnvOfTypes(main, ignored)
		c := newCatalog(src, main, &types, env, ignored)
		c.Library = nil
		for _, name := range c.Names() {
			c.Open(name)
		}
		return slices.Sorted(slices.Values(env.RoleNames()))
	})
	return func(name string) bool {
		_, found := slices.BinarySearch(list(), name)
		return found
	}, list
}

// listPlay returns the entries whose roles see each other. An include that is off is another play.
func listPlay(sections []decode.Section) (entries []*yaml.Node) {
	for _, s := range sections {
		if s.Off == "" || len(s.Waits) > 0 {
			entries = append(entries, s.Entries)
		}
	}
	return entries
}
