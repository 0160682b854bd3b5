package run

import (
	"fmt"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// DescribeNameConflict returns the warning about another manifest with the same name, ""
// when there is none, or when the command line names both. refused reports whether apply
// would refuse to take the state over: this run would pay for changes that it has not made.
func DescribeNameConflict(l *Loaded, m *model.Memory, together []string) (warning string, refused bool) {
	other := journal.FindRival(m.Manifest, manifestPath(l))
	switch {
	case other == "" || slices.Contains(together, other):
		return "", false
	case len(m.Owed)+len(m.Unfinished) == 0:
		return fmt.Sprintf("this state is that of %s, which has the same name %q: give one of them another name", other, l.Manifest.Name), false
	}
	return fmt.Sprintf("this state is that of %s, which has the same name %q, and refreshes or unfinished work are left from its last run: apply that one first, give one of them another name, or take the state over with settle apply --adopt", other, l.Manifest.Name), true
}

// takeState records to which manifest the state belongs. adopt allows to take the state of
// another manifest that is owed refreshes or has unfinished work.
func (m *memory) takeState(l *Loaded, together []string, adopt bool) *exit.Refusal {
	path := manifestPath(l)
	if m.locked == nil && !adopt {
		if conflict, refused := DescribeNameConflict(l, &m.Memory, together); refused {
			l.warn(willRefuse+conflict, "")
		} else if conflict != "" {
			l.warn(conflict, "")
		}
	}
	if path == "" || m.locked == nil || m.Manifest == path {
		return nil
	}
	switch conflict, refused := DescribeNameConflict(l, &m.Memory, together); {
	case conflict == "" || adopt:
	case refused:
		return exit.Refuse(exit.Unwritten, "%s: %s", l.Report.Manifest, conflict).See("state-reference#two-manifests-with-one-name")
	default:
		l.warn(conflict, "")
	}
	m.locked.Precede(model.Record{Kind: model.RecordManifest, Path: path})
	return nil
}
