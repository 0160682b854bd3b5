package runinfo

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
)

// PastRun is one run of a history.
type PastRun struct {
	model.RunRecord
	Report  *model.Report // nil when only the record is left
	Refusal string        // why the run has ended before its first resource; "" for other runs
}

// AddRefused returns a history with the applies that have failed before their first resource. It leaves out those
// that only had to wait. The history comes newest first, and the refused runs oldest first.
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

// comesBefore reports whether a run is older than a refused one. Their times have only seconds.
func comesBefore(other *PastRun, r *model.RefusedRun) bool {
	return other.Refusal != "" || other.Run == r.Follows || other.Started.Before(r.Started)
}

// DescribeRefusal says why an apply has ended before its first resource.
func DescribeRefusal(message string, problem *model.Pos) string {
	if problem != nil {
		return "the manifest does not load: " + problem.String()
	}
	return message
}
