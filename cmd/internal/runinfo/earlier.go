package runinfo

import (
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/model"
)

// Earlier is the part of an apply over ssh that came before a reboot.
type Earlier struct {
	Run     string                 `json:"run"` // id of the last run before the reboot
	Changed []model.ResourceReport `json:"changed"`
	Took    time.Duration          `json:"took"` // time elapsed so far, on the controller's clock; a boot may reset the host's
}

// AddTo merges the changes made before the reboot into report, which covers the rest of the apply. It does not update the
// duration.
func (e *Earlier) AddTo(report *model.Report) {
	for _, before := range e.Changed {
		at := slices.IndexFunc(report.Resources, func(o model.ResourceReport) bool { return o.ID == before.ID })
		if at < 0 {
			report.Resources, report.Times = append(report.Resources, before), append(report.Times, model.Times{})
			continue
		}
		switch o := &report.Resources[at]; {
		case o.Status == model.Changed:
			o.Diff = before.Diff + o.Diff
			o.Warnings = append(o.Warnings, model.Problem{Pos: o.Pos, ID: o.ID, Note: true, Message: "it has changed before the reboot, and again after it"})
		case o.Status != model.Stable:
		case before.File == "":
			o.Status, o.Reason = before.Status, before.Reason
		default:
			*o = before
		}
	}
	owedTo := report.Summary.OwedTo
	report.Summary = model.Summarize(false, report.Resources, report.Summary.Owed)
	report.Summary.OwedTo, report.Mode, report.Continues = owedTo, mode.Apply.String(), e.Run
	report.Started = report.Started.Add(-e.Took).Truncate(time.Second)
}
