package engine

import "slices"

// needsTerminal reports whether resource n may give the terminal to a command, and so has to run alone. An opener may do so
// for an outstanding cleanup, which runs in the opener's turn.
func (w *walk) needsTerminal(n int) bool {
	if !w.opts.HasTerminal {
		return false
	}
	if w.nodes[n].isInteractive {
		return true
	}
	p := w.pairOf(n)
	if p == nil || p.opener != n {
		return false
	}
	return slices.ContainsFunc(w.listOwedClosers(p), func(t Node) bool { return w.nodes[t.Index].isInteractive })
}

// hasFreeJob reports whether another resource may start beside the running resources.
func (w *walk) hasFreeJob() bool {
	if w.isExclusive {
		return w.running == 0
	}
	return w.running < w.opts.Jobs
}
