package manifests

import (
	"maps"

	"github.com/settle-cm/settle/model"
)

// loadWithAssumptions is load for a Source that may have AssumedFacts. It assumes nothing if the user supplies facts. It loads an
// invalid manifest again without assumptions, because a wrong assumption may be the cause.
func loadWithAssumptions(src Source, types []model.Type) loaded {
	if src.AssumedFacts != nil && len(src.Facts)+len(src.FactFiles) == 0 {
		trial := src
		trial.Readings = map[string]model.Reading{} // a copy, because assume adds to it
		maps.Copy(trial.Readings, src.Readings)
		if l := load(trial, types, false); l.sink.Count() == 0 || len(src.AssumedFacts) == 0 {
			return l
		}
		clear(src.AssumedFacts)
	}
	src.AssumedFacts = nil
	return load(src, types, false)
}

// assume uses text as the reading of an unread fact, if the caller accepts assumptions.
func (l *loaded) assume(id, text string) {
	if _, isRead := l.src.Readings[id]; !isRead && l.src.AssumedFacts != nil {
		l.src.Readings[id] = model.Reading{Text: text}
		l.src.AssumedFacts[id] = text
	}
}
