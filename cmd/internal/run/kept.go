package run

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// saveKeptGates marks in the report which kept rules of a firewall, and which objects of other manifests, are new, and saves them all. The history
// cannot tell them, because a converged run stores no report.
func (r *run) saveKeptGates() error {
	if r.state.locked == nil {
		return nil
	}
	known := r.l.Store.ReadKeptGates()
	var kept []model.LeftBehind
	for i := range r.l.Report.LeftBehind {
		l := &r.l.Report.LeftBehind[i]
		at := slices.IndexFunc(known, func(k model.LeftBehind) bool { return k.Object == l.Object })
		switch {
		case l.IsGate || l.IsOfOther:
			kept = append(kept, *l)
			l.IsNew = at < 0
		case at >= 0: // this run has not tried the removal, as with --only
			kept = append(kept, known[at])
		}
	}
	return r.state.locked.SaveKeptGates(kept)
}
