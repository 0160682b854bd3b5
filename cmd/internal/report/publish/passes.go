package publish

import (
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Continue is Watch for a run whose manifest was loaded again. done has the results that
// were published, by id. They are redacted again, because the manifest may have further secrets now.
func (p *Publisher) Continue(r Run, done map[string]model.Result) engine.Watch {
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
