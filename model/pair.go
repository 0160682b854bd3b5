package model

// CommandPair is a command that opens something, such as maintenance mode, and the command that names it under `closes`.
type CommandPair struct {
	Opener, Closer string // ids
	// Inside has the ids of the resources that depend on the opener, also indirectly, but not on the closer. They run
	// between the two. A selection does not shorten the list.
	Inside []string
	Facts  []string // ids of the declared facts that are inside by the same rule
}

// MapFactUsers returns, by the id of an unread fact, the indexes of the enabled resources that use it. It omits a resource
// if one of its facts has failed.
func (m *Manifest) MapFactUsers() map[string][]int {
	users := map[string][]int{}
	for n := range m.Resources {
		if w, ok := m.Resources[n].Spec.(*Waiting); ok && w.Err == nil && m.Resources[n].Off == nil {
			for _, id := range w.Facts {
				users[id] = append(users[id], n)
			}
		}
	}
	return users
}

// IsOpener reports whether another command names r under `closes`.
func (r *Resource) IsOpener() bool { return r.Pair != nil && !r.IsCloser() }

// IsCloser reports whether r has `closes`.
func (r *Resource) IsCloser() bool { return r.Pair != nil && r.Pair.Closer == r.ID() }

// markClosers selects the closer of each selected opener.
func markClosers(m *Manifest, selected []bool) {
	opens := map[*CommandPair]bool{}
	for _, n := range m.Order {
		switch r := &m.Resources[n]; {
		case r.IsOpener():
			opens[r.Pair] = selected[n]
		case r.IsCloser() && opens[r.Pair]:
			selected[n] = true
		}
	}
}

// DescribeCleanup says why a closer is owed. It continues the words "cleanup outstanding".
func (o OwedRefresh) DescribeCleanup() string {
	if o.By == "" {
		return DescribeOwed([]OwedRefresh{o})
	}
	return "since " + o.By + " started in run " + o.Since
}
