// Package rolevars implements Ansible's variable precedence for roles: the rank of each of a role's files, and which value
// wins if several roles in a play define the same name. Packages eval and varsfrom call it. Start at Join and Role.Find.
package rolevars

import (
	"path/filepath"
	"slices"
	"strings"
)

// Rank is the precedence of a role's variable file. The inventory ranks between Default and Vars.
type Rank int

// The ranks, the lowest first.
const (
	Default  Rank = iota
	Vars          // vars/main.yml
	Included      // loaded with include_vars: another file in vars/, or one selected by a fact
)

// split splits path at its last directory named "defaults" or "vars". kind is that name, or "" if there is none.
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

// Role holds the variables of a role. The zero value is an empty role that is in no play.
type Role[V any] struct {
	Uses []*Role[V] // role dependencies, in order

	values [Included + 1]map[string]V
	others [Included + 1][]*Role[V] // per rank: the roles whose variables are visible; the first wins
}

// Set defines a variable of the role at the given rank.
func (r *Role[V]) Set(rank Rank, name string, v V) {
	if r.values[rank] == nil {
		r.values[rank] = map[string]V{}
	}
	r.values[rank][name] = v
}

// Own returns the role's own values for name, lowest rank first.
func (r *Role[V]) Own(name string) (list []V) {
	for _, values := range r.values {
		if v, ok := values[name]; ok {
			list = append(list, v)
		}
	}
	return list
}

// Find returns the highest-ranking value for name that is visible to the role, and the role that defines it. owner is nil
// if there is no such value.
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

// List returns all values for name at one rank that are visible to the role. The last value takes precedence.
func (r *Role[V]) List(rank Rank, name string) (list []V) {
	for _, other := range slices.Backward(append([]*Role[V]{r}, r.others[rank]...)) {
		if v, ok := other.values[rank][name]; ok {
			list = append(list, v)
		}
	}
	return list
}

// Join puts roles into one play, so that they and their dependencies can read each other's variables. running lists the
// roles that no condition disables. Only those roles and their dependencies pass on variables of rank Included.
func Join[V any](roles, running []*Role[V]) {
	all, seen := lastFirst(roles), map[*Role[V]]bool{}
	var ran []*Role[V] // roles visited so far, most recent first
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
	for _, r := range slices.Concat(running, roles) { // running roles first, so that they inherit nothing from disabled roles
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

// JoinCopies copies top and its dependencies and calls Join on the copies, so that several plays can use the same roles. It
// returns a map from each original to its copy.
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
