package eval

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// An include with a name opens a namespace. The variables and facts that its files declare belong to their Scope, so they hide
// those of the including file. From outside they have the namespace before their name, as in web:port.

// OpenNamespace makes s the scope of an include with this name.
func (s *Scope) OpenNamespace(name string) {
	s.namespace, s.opensNamespace = s.namespace+name+":", true
}

// Namespace returns the prefix of the names in s, such as "web:", or "". s may be nil.
func (s *Scope) Namespace() string {
	if s == nil {
		return ""
	}
	return s.namespace
}

// findDeclarable is findGiven for a file that declares the variable. It ignores the scopes outside the namespace of s.
func (s *Scope) findDeclarable(name string) *variable {
	if v := s.findGiven(name); v != nil && v.scope.namespace == s.namespace {
		return v
	}
	return nil
}

// findInNamespace returns the variable with a name such as web:port, or nil.
func (vs *variables) findInNamespace(name string) *variable {
	end := strings.LastIndex(name, ":") + 1
	for _, s := range vs.scopes {
		if v := s.vars[name[end:]]; end > 0 && s.namespace == name[:end] && v != nil {
			return v
		}
	}
	return nil
}

// findTyped returns the variable that a name on the command line stands for. The name starts in e.typedNamespace.
func (e *Env) findTyped(name string) *variable {
	for namespace := range model.ListNamespaces(e.typedNamespace) {
		if v := e.vars.findInNamespace(namespace + name); v != nil {
			return v
		}
	}
	return e.vars.byName[name]
}

// giveInNamespaces gives the value of SETTLE_VAR_NAME to the variable of that name in each namespace, as it would if the file were
// called alone. A value of the include wins. It reports whether there is such a variable.
func (e *Env) giveInNamespaces(name string, g given) (isFound bool) {
	for _, s := range e.vars.scopes {
		if v := s.vars[name]; s.namespace != "" && v != nil && v.overrides == nil {
			e.give(v, g)
			v.isSetting, isFound = true, true
		}
	}
	return isFound
}

// ListNamespacedVariables returns the full names of the variables in namespaces.
func (e *Env) ListNamespacedVariables() (names []string) {
	for _, s := range e.vars.scopes {
		for _, name := range s.names {
			if s.namespace != "" {
				names = append(names, s.namespace+name)
			}
		}
	}
	return names
}

// findNamespacedFact returns the fact of the innermost namespace around s that declares the name, or nil.
func (s *Scope) findNamespacedFact(name string) *ownFact {
	for ; s.Namespace() != ""; s = s.outer {
		if fact := s.facts[name]; fact != nil {
			return fact
		}
	}
	return nil
}

// listNamespacedFacts returns the names of the facts of all namespaces around s.
func (s *Scope) listNamespacedFacts() (names []string) {
	for ; s.Namespace() != ""; s = s.outer {
		names = append(names, slices.Sorted(maps.Keys(s.facts))...)
	}
	return names
}
