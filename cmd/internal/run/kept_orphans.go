package run

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// saveKeptOrphans saves the orphaned objects that were kept because they are firewall rules or belong to another manifest,
// and marks the new ones in the report. The history cannot show which are new, because a run without changes stores no
// report.
func (r *run) saveKeptOrphans() error {
	if !r.ownsState() {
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
		case at >= 0: // this run did not try the removal, as with --only
			kept = append(kept, known[at])
		}
	}
	return r.state.locked.SaveKeptGates(kept)
}
