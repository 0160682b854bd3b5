package runinfo

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
)

// PastRun is one run in a manifest's history.
type PastRun struct {
	model.RunRecord
	Report  *model.Report // nil if the report is no longer stored
	Refusal string        // why the run ended before its first resource; "" for other runs
}

// AddRefused inserts the applies that failed before their first resource into the history runs, except those that exited
// with "try again later". runs is sorted newest first, and refused oldest first.
func AddRefused(runs []PastRun, refused []model.RefusedRun) []PastRun {
	for _, r := range refused {
		if *r.ExitCode == exit.Later {
			continue
		}
		at := slices.IndexFunc(runs, func(other PastRun) bool { return comesBefore(&other, &r) })
		if at < 0 {
			at = len(runs)
		}
		runs = slices.Insert(runs, at, PastRun{RunRecord: r.RunRecord, Refusal: DescribeRefusal(r.Error, r.Problem)})
	}
	return runs
}

// comesBefore reports whether other is older than the refused run r. Start times alone cannot decide, because they have
// whole seconds.
func comesBefore(other *PastRun, r *model.RefusedRun) bool {
	return other.Refusal != "" || other.Run == r.Follows || other.Started.Before(r.Started)
}

// DescribeRefusal returns the message for an apply that ended before its first resource.
func DescribeRefusal(message string, problem *model.Pos) string {
	if problem != nil {
		return "the manifest does not load: " + problem.String()
	}
	return message
}
