package resolve

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/patterns"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// resolveCovers resolves each health check's `covers` references to resource ids.
func resolveCovers(in *entry.Entries, names *names, opts Options, sink *entry.Sink) {
	for i := range in.Checks {
		c := &in.Checks[i]
		if !c.HasCovers {
			continue
		}
		c.Covers = names.listIDs(entry.Subject{ID: c.ID, Property: "covers"}, c.References, opts, sink)
		c.Undoes = c.Undoes && (len(c.Covers) > 0 || c.CoversAll)
	}
}

// resolvePins resolves each command's `pins` references to resource ids. They name the resources that must not be rolled
// back once the command has run.
func resolvePins(in *entry.Entries, names *names, opts Options, sink *entry.Sink) {
	for _, p := range in.Pins {
		subject := entry.Subject{ID: in.IDs[p.From], Property: entry.Pins}
		in.Resources[p.From].Undo.Pins = names.listIDs(subject, p.References, opts, sink)
	}
}

// listIDs resolves references to resource ids in manifest order, without adding dependencies. A group stands for the
// resources that it requires. The result is never nil.
func (x *names) listIDs(subject entry.Subject, references []model.Value, opts Options, sink *entry.Sink) []string {
	ids := []string{}
	var named []int
	for _, ref := range references {
		found := x.findAll(subject, ref, opts, sink)
		if !sink.Spend(ref.Pos, budget.References, len(found)) {
			return ids
		}
		named = append(named, found...)
	}
	named = expandGroups(x.in.Resources, named)
	slices.Sort(named)
	for _, n := range slices.Compact(named) {
		if x.in.Resources[n].Type != model.FactType {
			ids = append(ids, x.in.IDs[n])
		}
	}
	return ids
}

// findAll returns the indexes of the resources that a reference or pattern matches. It reports an error if the reference
// cannot match on any host.
func (x *names) findAll(subject entry.Subject, v model.Value, opts Options, sink *entry.Sink) []int {
	ref, ok := model.ParseRef(v.Text)
	if !ok {
		sink.Refuse(subject.Problem(v.Pos, fmt.Sprintf("%q is not a reference", v.Text), "write TYPE#NAME, such as service#nginx"))
		return nil
	}
	if n, ok := x.indexes[ref]; ok {
		return []int{n}
	}
	found, isKnown := patterns.Find(&x.in, ref, v.Pos, sink)
	if !isKnown && !x.in.Unread[ref] && !opts.Partial && !x.in.Incomplete[ref.Type] {
		sink.Refuse(subject.Problem(v.Pos, "no resource "+ref.String(), cmp.Or(x.suggest(ref, opts), adviseOnMissing(ref))))
	}
	return found
}
