package manifests

import (
	"sync"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
)

// findInRoles returns a function that reports whether a type of the project has a name among a role's defaults.
// Values are given before types are read, so the first call reads all types. Only an undeclared name causes one.
func (src *Source) findInRoles(main *parse.File) func(name string) bool {
	names := sync.OnceValue(func() map[string]bool {
		ignored, types, found := entry.NewSink(src.Path), schema.NewTypes(nil), map[string]bool{}
		env := eval.New(outside.Inputs{ReadFile: src.readFile(), List: src.List}, nil, false, ignored)
		c := newCatalog(src, main, &types, env, ignored)
		c.Library = nil
		for _, name := range c.Names() {
			c.Open(name)
		}
		for _, name := range env.RoleNames() {
			found[name] = true
		}
		return found
	})
	return func(name string) bool { return names()[name] }
}
