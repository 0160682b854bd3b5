package publish

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Progress shows the run of one manifest between Begin and End.
type Progress struct {
	*Publisher
	Current func() Run // a run may load its manifest again, and find further secrets
}

// Watch returns the functions by which the engine reports the progress of a pass over a manifest.
func (p Progress) Watch(m *model.Manifest, done map[string]model.Result) engine.Watch {
	r := p.Current()
	r.Manifest = m
	if p.published == nil {
		p.run = r
		return p.Publisher.Watch()
	}
	if !slices.Equal(r.Secrets, p.run.Secrets) {
		p.HideSecrets(r.Secrets)
	}
	return p.watchAgain(r, done)
}

// Inform prints a message, unless it is empty.
func (p Progress) Inform(message string) {
	if message != "" {
		p.Err.Info(escape.Text(message))
	}
}

// Insist prints a warning that a quiet report would leave out.
func (p Progress) Insist(warning model.Problem) {
	if p.Quiet {
		p.Err.PrintText(render.WarningText(warning, render.Options{Color: p.Err.Color}))
	}
}

// watchAgain is Watch for a run whose manifest was loaded again. done has the results that
// were published, by id. They are redacted again, because the manifest may have further secrets now.
func (p *Publisher) watchAgain(r Run, done map[string]model.Result) engine.Watch {
	former := make(map[string]int, len(p.resources))
	for n := range p.resources {
		if p.published[n] {
			former[p.resources[n].ID] = n
		}
	}
	m, times := r.Manifest, p.times
	p.run = r
	p.published, p.resources = make([]bool, len(m.Resources)), make([]model.ResourceReport, len(m.Resources))
	p.times = make([]model.Times, len(m.Resources))
	moved := map[int]int{}
	for n := range m.Resources {
		id := m.Resources[n].ID()
		if was, ok := former[id]; ok {
			result := done[id]
			p.reportResource(n, &result)
			p.published[n], p.times[n], moved[was] = true, times[was], n
		}
	}
	p.files.graphs = p.files.graphs[:len(p.files.graphs)-1]
	p.files.begin(m)
	p.progress.Resize(len(m.Resources))
	if p.pipeline.sections != nil {
		p.pipeline.sections.m = m
	}
	if p.text != nil {
		p.text.Renumber(m.Resources, moved)
	}
	return p.watch(m)
}
