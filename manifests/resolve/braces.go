package resolve

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/fileset"
)

// admitBraces refuses the patterns of enabled commands that fail budget.CheckBraces, and reports whether there are none.
// Exclusions have no limit, because matching a name against them is usually quick.
func admitBraces(in entry.Entries, sink *entry.Sink) bool {
	isAdmitted := true
	check := func(n int, property string, p fileset.Pattern) {
		if err := budget.CheckBraces(p.Rest); err != nil {
			r, advice := &in.Resources[n], model.AdviceOf(err)
			subject := entry.Subject{ID: in.IDs[n], Property: property}
			sink.RefuseValue(subject.Problem(r.Pos, advice.Message, advice.Suggestion), r.Origin.Values)
			isAdmitted = false
		}
	}
	for _, read := range in.Reads {
		if read.Input != nil {
			check(read.Resource, "inputs", read.Input.Pattern)
		}
	}
	for n := range in.Resources {
		if r := &in.Resources[n]; r.Generates() != nil && r.Off == nil {
			for _, p := range r.Generates().Include {
				check(n, "generates", p)
			}
		}
	}
	return isAdmitted
}
