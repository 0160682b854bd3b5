package publish

import (
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Progress displays the run of one manifest, between Publisher.Begin and End.
type Progress struct {
	*Publisher
	Current func() Run // a func, since reloading the manifest may add secrets
}

// Watch returns the callbacks through which the engine reports the progress of one pass over resources. done maps ids to
// the results of earlier passes. These are redacted again, because the reloaded manifest may have more secrets.
func (p Progress) Watch(resources []model.Resource, done map[string]model.Result) engine.Watch {
	before, m := p.pass, &model.Manifest{Resources: resources}
	p.pass = pass{
		resources: make([]model.ResourceReport, len(resources)), times: make([]model.Times, len(resources)),
		published: make([]bool, len(resources)), hasLines: make([]bool, len(resources)),
	}
	for n := range resources {
		p.EnvironSecrets.Add(redact.ListEnvironSecrets(resources[n].Spec.About().Shown.Environ)...)
	}
	if before.published == nil {
		p.run.Manifest = m
		p.beginWalk(m)
	} else {
		p.run = p.Current()
		p.HideSecrets(p.run.Secrets)
		p.files.graphs = p.files.graphs[:len(p.files.graphs)-1]
		p.files.begin(p.run.Manifest)
		p.run.Manifest = m
		p.continueWalk(m, before, done)
	}
	w := engine.Watch{Started: p.started, Finished: p.finished, CommandStarts: p.startCommand}
	if p.wantsEvents() || !p.Quiet {
		w.Output = p.outputWriter(m)
	}
	return w
}

func (p *Publisher) beginWalk(m *model.Manifest) {
	p.Printed = map[string]bool{}
	if p.Mode == mode.Apply && p.Output == "text" && !p.Quiet && !p.showsTableLater() {
		p.text = render.NewRunningText(new(p.EnvironSecrets.RedactReport(*p.run.Report)), m.Resources, p.textOptions())
		p.separateReports()
		p.print(p.pipeline.EscapeText(p.text.Take()))
	}
	p.PrintEarly(p.omitUnselected(p.run.Report.Redacted(p.redact).Warnings))
	p.progress.Begin(len(m.Resources))
}

// continueWalk carries the results published in earlier passes over to their indexes in m.
func (p *Publisher) continueWalk(m *model.Manifest, before pass, done map[string]model.Result) {
	former, moved := map[string]int{}, map[int]int{}
	for n := range before.resources {
		if before.published[n] {
			former[before.resources[n].ID] = n
		}
	}
	for n := range m.Resources {
		id := m.Resources[n].ID()
		if was, ok := former[id]; ok {
			p.reportResource(n, new(done[id]))
			p.published[n], p.times[n], moved[was] = true, before.times[was], n
		}
	}
	p.progress.Resize(len(m.Resources))
	if p.text != nil {
		p.text.Renumber(m.Resources, moved)
	}
}

// Await shows that the run is waiting for a health check, until done is called.
func (p Progress) Await(check string) (done func()) {
	check = p.run.Redact(check)
	hide := p.progress.Await(check)
	p.writeEvent(runinfo.Event{Type: runinfo.EventCheckStarted, ID: check})
	return func() {
		hide()
		p.writeEvent(runinfo.Event{Type: runinfo.EventCheckFinished, ID: check})
	}
}

// Inform prints a message, unless it is empty.
func (p Progress) Inform(message string) {
	if message != "" {
		p.Err.Info(escape.Text(p.redactForPeople(message)))
	}
}

// Explain prints a line without a log level, unless it is empty or the run has --quiet.
func (p Progress) Explain(line string) {
	if line != "" && !p.Quiet {
		p.Err.PrintText(escape.Text(p.redactForPeople(line)))
	}
}

// Insist prints a warning immediately under --quiet, where the report would omit it.
func (p Progress) Insist(warning model.Problem) {
	if p.Quiet {
		warning.Message = p.redactForPeople(warning.Message)
		p.Err.PrintText(render.WarningText(warning, render.Options{Color: p.Err.Color}))
	}
}
