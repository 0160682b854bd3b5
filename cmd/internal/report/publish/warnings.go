package publish

import (
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
)

// PrintEarly prints the warnings about lines of the manifest before an apply starts its first command, so that the user can
// still interrupt it. It adds them to o.Printed, which must not be nil, and the text report then omits them.
func (o *Options) PrintEarly(warnings []model.Problem) {
	if !o.printsEarly() {
		return
	}
	var text []byte
	for _, w := range o.EnvironSecrets.RedactReport(model.Report{Warnings: warnings}).Warnings {
		if w.Line > 0 {
			text = append(text, render.WarningText(w, render.Options{Color: o.Color, Columns: o.Columns})+"\n"...)
			o.Printed[w.String()] = true
		}
	}
	if len(text) > 0 {
		o.Err.Flush()
		_, _ = o.Out.Write(NewPipeline(o.CI, o.Err).EscapeText(text)) // a Stream never fails
	}
}

// printSkippedRetry prints the note that a guard has skipped a failed command. The other notes of a resource wait for the
// end of the run, but this note has to precede the subscribers, so that the user can still interrupt them.
func (p *Publisher) printSkippedRetry(r *model.ResourceReport) {
	if !p.printsEarly() || !r.Has(model.CauseGuard) {
		return
	}
	for _, w := range r.Warnings {
		if w.OnceKey != "" && !p.Printed[w.String()] {
			p.Printed[w.String()] = true
			p.print(p.pipeline.EscapeText([]byte(render.WarningText(w, render.Options{Color: p.Color, Columns: p.Columns}) + "\n")))
		}
	}
}

// printCommandAlerts prints the alerts of a command as soon as it has ended, also under --quiet. They name the backup of a
// replaced output, and a kill before the end of the run would lose them. They are not wrapped, so that the `settle restore`
// in them can be copied.
func (p *Publisher) printCommandAlerts(r *model.ResourceReport) {
	if p.Mode != mode.Apply || p.Output != "text" || r.Type != "exec" {
		return
	}
	for _, w := range r.Warnings {
		if w.IsAlert && !p.Printed[w.String()] {
			p.Printed[w.String()] = true
			p.print(p.pipeline.EscapeText([]byte(render.WarningText(w, render.Options{Color: p.Color}) + "\n")))
		}
	}
}

// printsEarly reports whether a warning may be printed before the end of the run.
func (o *Options) printsEarly() bool { return o.Mode == mode.Apply && o.Output == "text" && !o.Quiet }
