package prune

// ListFormerSubscribers returns the ids that the removal of a leftover may refresh.
func (p *Run) ListFormerSubscribers() map[string]bool {
	ids := map[string]bool{}
	for _, l := range p.left {
		if l.doubt != "" {
			continue
		}
		for _, id := range l.Subscribers {
			ids[id] = true
		}
	}
	return ids
}
