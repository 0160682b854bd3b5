package model

import "slices"

// Selection chooses the resources of a manifest for a run. The zero value chooses
// all of them.
type Selection struct {
	Only     []string `json:"only,omitempty"`      // references; everything upstream of them is selected too
	Tags     []string `json:"tags,omitempty"`      // the same for every resource with one of these tags
	SkipTags []string `json:"skip_tags,omitempty"` // resources with one of these tags are removed, even when Only or Tags selects them

	// Reloads are the ids of the resources that settle task selects without their dependencies.
	Reloads map[string]bool `json:"-"`

	only map[string]bool // Only as a set, during Select
}

// SelectsAll reports whether the selection is that of all resources.
func (s Selection) SelectsAll() bool { return len(s.Only)+len(s.Tags)+len(s.SkipTags) == 0 }

// Select returns the manifest with the selected resources only. Everything
// upstream of Only and Tags is selected too, and an edge to a resource that
// SkipTags removed counts as met. Subscribers stay those of the whole manifest, so
// that unselected resources stay owed their refreshes. Unknown names select nothing.
//
// An opener selects its closer, despite SkipTags. A closer selects its dependencies only if a selected resource depends on
// it. A command with `on_request` needs its name in Only, or such a command that requires it. The selected
// resources in its Precedes then depend on it.
func (s Selection) Select(m *Manifest) *Manifest {
	if s.SelectsAll() {
		return m
	}
	s.only = make(map[string]bool, len(s.Only))
	for _, id := range s.Only {
		s.only[id] = true
	}
	selected := s.markSelected(m)
	if len(s.Tags) > 0 {
		markHandlers(m, selected)
	}
	requested := s.markRequested(m)
	for i := range m.Resources {
		r := &m.Resources[i]
		selected[i] = selected[i] || r.IsCloser() && s.matches(r)
		if len(s.Reloads) > 0 && s.Reloads[r.ID()] {
			selected[i] = true
		}
		if haveCommon(r.Tags, s.SkipTags) || r.OnRequest && !requested[i] {
			selected[i] = false
		}
	}
	markClosers(m, selected)
	small := m.keepSelected(selected)
	small.enableRequests()
	small.orderRequests()
	return small
}

// matches reports whether Only or Tags selects r directly.
func (s Selection) matches(r *Resource) bool {
	return s.names(r) || !r.OnRequest && (len(s.Only)+len(s.Tags) == 0 || s.hasTagOf(r) || haveCommon(r.Origin.Instances, s.Only))
}

// markSelected marks the resources that Only and Tags select, and everything
// upstream of them, by index.
func (s Selection) markSelected(m *Manifest) []bool {
	selected := make([]bool, len(m.Resources))
	var todo []int
	for i := range m.Resources {
		r := &m.Resources[i]
		if s.matches(r) && !r.IsCloser() {
			selected[i] = true
			todo = append(todo, i)
		}
	}
	var shared []int // they come last, when it is known which instances have their requirements
	for len(todo)+len(shared) > 0 {
		if len(todo) == 0 {
			todo, shared = m.ListNeeded(shared[0], func(on int) bool { return !selected[on] }, s.Only), shared[1:]
			for _, n := range todo {
				selected[n] = true
			}
			continue
		}
		n := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if len(s.Tags) > 0 && m.Resources[n].Origin.FromPlaybook { // as in Ansible, it brings no earlier task along
			continue
		}
		if m.Resources[n].Origin.Sharing != nil {
			shared = append(shared, n)
			continue
		}
		for _, e := range m.Resources[n].Upstream {
			if !selected[e.On] {
				selected[e.On] = true
				todo = append(todo, e.On)
			}
		}
	}
	return selected
}

// hasTagOf reports whether Tags selects a resource. As in Ansible, any tag selects a task with the tag always.
func (s Selection) hasTagOf(r *Resource) bool {
	return haveCommon(r.Tags, s.Tags) || len(s.Tags) > 0 && r.Origin.FromPlaybook && slices.Contains(r.Tags, "always")
}

// markHandlers marks the handlers that a selected resource refreshes, but not the others that notify them.
func markHandlers(m *Manifest, selected []bool) {
	isNotified := func(e Edge) bool { return e.Refresh && selected[e.On] }
	for _, n := range m.Order {
		if r := &m.Resources[n]; r.Origin.IsHandler && slices.ContainsFunc(r.Upstream, isNotified) {
			selected[n] = true
		}
	}
}

// AddTypes returns the selection with references in place of names without a type.
// A name that no resource has stays as it is. When resources of several types have
// a name, their references are returned in ambiguous, sorted.
func (s Selection) AddTypes(manifests []*Manifest) (full Selection, ambiguous []string) {
	full = s
	full.Only = slices.Clone(s.Only)
	for n, name := range s.Only {
		if _, ok := ParseRef(name); ok {
			continue
		}
		ids := findByName(manifests, name)
		switch len(ids) {
		case 0:
		case 1:
			full.Only[n] = ids[0]
		default:
			return s, ids
		}
	}
	return full, nil
}

// findByName returns the ids of the resources with this name or alias, sorted. An id
// that several manifests have is returned once.
func findByName(manifests []*Manifest, name string) []string {
	var ids []string
	for _, m := range manifests {
		for i := range m.Resources {
			r := &m.Resources[i]
			if r.Name == name || r.Alias == name {
				ids = append(ids, r.ID())
			}
			for _, id := range r.Origin.Instances {
				if instance, _ := ParseRef(id); instance.Name == name {
					ids = append(ids, id)
				}
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// FindUnknown returns the references and tags of the selection that no manifest
// has. They are typing mistakes that would silently select or skip nothing.
func (s Selection) FindUnknown(manifests []*Manifest) (refs, tags []string) {
	if s.SelectsAll() {
		return nil, nil
	}
	knownRefs := map[string]bool{}
	knownTags := map[string]bool{}
	for _, m := range manifests {
		for i := range m.Resources {
			r := &m.Resources[i]
			knownRefs[r.ID()], knownRefs[r.AliasID()] = true, true
			for _, id := range r.Origin.Instances {
				knownRefs[id] = true
			}
			for _, tag := range r.Tags {
				knownTags[tag] = true
			}
		}
	}
	for _, ref := range s.Only {
		if !knownRefs[ref] {
			refs = append(refs, ref)
		}
	}
	for _, tag := range slices.Concat(s.Tags, s.SkipTags) {
		if !knownTags[tag] {
			tags = append(tags, tag)
		}
	}
	return refs, tags
}

// keepSelected returns the manifest with the selected resources and the edges
// between them.
func (m *Manifest) keepSelected(selected []bool) *Manifest {
	small := *m
	small.Resources, small.Order = nil, nil
	index := make([]int, len(m.Resources))
	for i, r := range m.Resources {
		if !selected[i] {
			continue
		}
		index[i] = len(small.Resources)
		small.Resources = append(small.Resources, r)
	}
	for i := range small.Resources {
		r := &small.Resources[i]
		edges := make([]Edge, 0, len(r.Upstream))
		for _, e := range r.Upstream {
			r.HasUnselectedPublisher = r.HasUnselectedPublisher || e.Refresh && !selected[e.On]
			if selected[e.On] {
				e.On = index[e.On]
				edges = append(edges, e)
			}
		}
		r.Upstream, r.Origin.Sharing = edges, r.Origin.Sharing.withoutSparing()
	}
	for _, n := range m.Order {
		if selected[n] {
			small.Order = append(small.Order, index[n])
		}
	}
	return &small
}

func haveCommon(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}
