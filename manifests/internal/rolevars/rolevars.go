// Package rolevars holds Ansible's rules for the values of roles: which file of a role has which rank,
// and whose value a role sees when several roles of a play have one name.
package rolevars

import (
	"path/filepath"
	"slices"
	"strings"
)

// Rank is the precedence of a file of a role. The inventory stands between Default and Vars.
type Rank int

// The ranks, the lowest first.
const (
	Default  Rank = iota
	Vars          // vars/main.yml
	Included      // another file in vars, or one that a fact chooses: a task reads it with include_vars
)

// split cuts a path at its last directory that is called defaults or vars. kind is "" without one.
func split(path string) (role, kind string, isMain bool) {
	parts := strings.Split(filepath.ToSlash(path), "/")
	for i := len(parts) - 2; i >= 0; i-- {
		if parts[i] == "defaults" || parts[i] == "vars" {
			name, _, _ := strings.Cut(parts[i+1], ".")
			return strings.Join(append(parts[:i:i], ""), "/"), parts[i], name == "main"
		}
	}
	return "", "", false
}

// RankOf returns the rank of the file at a path.
func RankOf(path string) Rank {
	switch _, kind, isMain := split(path); {
	case kind != "vars":
		return Default
	case isMain:
		return Vars
	}
	return Included
}

// VarsOf returns the path of vars/main, without an extension, for the path of a role's defaults/main. It returns "" for another path.
func VarsOf(path string) string {
	if role, kind, isMain := split(path); kind == "defaults" && isMain {
		return role + "vars/main"
	}
	return ""
}

// Role holds the values of a role. The zero value is a role on its own, without values.
type Role[V any] struct {
	Uses []*Role[V] // its dependencies, in order

	values [Included + 1]map[string]V
	others [Included + 1][]*Role[V] // whose values it sees; the first wins
}

// Set gives the role a value.
func (r *Role[V]) Set(rank Rank, name string, v V) {
	if r.values[rank] == nil {
		r.values[rank] = map[string]V{}
	}
	r.values[rank][name] = v
}

// Own returns the role's values of a name.
func (r *Role[V]) Own(name string) (list []V) {
	for _, values := range r.values {
		if v, ok := values[name]; ok {
			list = append(list, v)
		}
	}
	return list
}

// Find returns the value of the highest rank that the role sees under a name. The owner is nil for none.
func (r *Role[V]) Find(name string) (v V, owner *Role[V], rank Rank) {
	for rank = Included; rank >= Default; rank-- {
		if v, ok := r.values[rank][name]; ok {
			return v, r, rank
		}
		for _, other := range r.others[rank] {
			if v, ok := other.values[rank][name]; ok {
				return v, other, rank
			}
		}
	}
	return v, nil, Default
}

// List returns the values of a rank that the role sees under a name. The last one wins.
func (r *Role[V]) List(rank Rank, name string) (list []V) {
	for _, other := range slices.Backward(append([]*Role[V]{r}, r.others[rank]...)) {
		if v, ok := other.values[rank][name]; ok {
			list = append(list, v)
		}
	}
	return list
}

// Join makes a play of roles, so that they and their dependencies see each other's values. running lists the roles
// that no condition turns off. Only they and their dependencies pass on values of the rank Included.
func Join[V any](roles, running []*Role[V]) {
	all, seen := lastFirst(roles), map[*Role[V]]bool{}
	var ran []*Role[V] // the last first
	var run func(r *Role[V], parents []*Role[V])
	run = func(r *Role[V], parents []*Role[V]) {
		if seen[r] {
			return
		}
		seen[r] = true
		for _, used := range r.Uses {
			run(used, append([]*Role[V]{r}, parents...))
		}
		used := lastFirst(r.Uses)
		for rank, others := range [][]*Role[V]{Default: slices.Concat(parents, used, all), Vars: slices.Concat(used, parents, all), Included: slices.Clone(ran)} {
			r.others[rank] = slices.DeleteFunc(others, func(other *Role[V]) bool { return other.values[rank] == nil })
		}
		ran = slices.Insert(ran, 0, r)
	}
	for _, r := range slices.Concat(running, roles) { // no role that runs comes after one that does not
		run(r, nil)
	}
}

// lastFirst lists roles and their dependencies, beginning with the role whose values Ansible reads last.
func lastFirst[V any](roles []*Role[V]) (list []*Role[V]) {
	seen := map[*Role[V]]bool{}
	var add func(roles []*Role[V])
	add = func(roles []*Role[V]) {
		for _, r := range slices.Backward(roles) {
			if !seen[r] {
				seen[r], list = true, append(list, r)
				add(r.Uses)
			}
		}
	}
	add(roles)
	return list
}

// JoinCopies is Join for copies of a role and of its dependencies, so that another play can have the same roles.
// It returns the copy of each.
func JoinCopies[V any](top *Role[V]) map[*Role[V]]*Role[V] {
	copies := map[*Role[V]]*Role[V]{}
	var copyOf func(r *Role[V]) *Role[V]
	copyOf = func(r *Role[V]) *Role[V] {
		if copies[r] == nil {
			copies[r] = &Role[V]{values: r.values}
			for _, used := range r.Uses {
				copies[r].Uses = append(copies[r].Uses, copyOf(used))
			}
		}
		return copies[r]
	}
	Join([]*Role[V]{copyOf(top)}, nil)
	return copies
}
