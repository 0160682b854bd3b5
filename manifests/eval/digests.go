package eval

import (
	"maps"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/digests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// ReplaceProjectDirs replaces the directories that Jinja has exposed, such as role_path, by names that
// are the same in each checkout.
func (e *Env) ReplaceProjectDirs(text string) string { return e.valueHash.ReplaceDirs(text) }

// ReadsManifestVariables reports whether an instance can read variables that were not passed to it, as an Ansible role can.
func (s *Scope) ReadsManifestVariables() bool { return roleOf(s) != nil || s.hasTasks() }

// DigestVariables returns a digest of the variables of the manifest and the inventory. It covers the values
// as they are written, because the roles decide which variables are evaluated.
func (e *Env) DigestVariables() model.Digest {
	var b digests.Builder
	for _, variables := range []map[string]*variable{e.vars.byName, e.undeclared} {
		for _, name := range slices.Sorted(maps.Keys(variables)) {
			v := variables[name]
			b.Add(name, value.JSON(v.given.value))
			nodes := []*yaml.Node{v.fallback, v.node}
			for _, o := range v.overrides {
				nodes = append(nodes, o.node)
			}
			for _, n := range nodes {
				if n != nil {
					b.Add(digests.Spell(n))
				}
			}
		}
	}
	return b.Finish()
}

// FindDefault returns the default of an instance's property as it is written, or nil.
func (s *Scope) FindDefault(name string) *yaml.Node {
	if v := s.outer.vars[name]; v != nil {
		return v.fallback
	}
	return nil
}
