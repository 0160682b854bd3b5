package prune

import (
	"cmp"
	"context"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Finish returns the objects that are left behind after a walk with these results. It drops the records of
// objects that are gone by other means. With skipGuards it starts no process to find that out.
func (p *Run) Finish(ctx context.Context, results []model.Result, skipGuards bool) (list []model.LeftBehind, err error) {
	p.noteCommands()
	if list = p.listWaitingPurges(); len(p.left) == 0 {
		return list, nil
	}
	var gone []*model.Creation
	var remaining []*leftover
	purged := p.listPurged(results)
	hasChanged := slices.ContainsFunc(results, func(o model.Result) bool { return o.Status == model.Changed })
	for _, l := range p.left {
		mayBeGone := l.step < 0 || hasChanged && results[l.step].Keep != "" // a package goes when another replaces it
		switch {
		case l.step >= 0 && p.stepAt(l.step).waits != "":
			remaining = append(remaining, l)
		case l.step >= 0 && !isLeft(&results[l.step]):
		case l.Kind == model.ObjectPath && isWithin(l.Name, purged), mayBeGone && ctx.Err() == nil && l.isGone(ctx, skipGuards):
			gone = append(gone, dropped(l.Creation))
		case l.step >= 0:
			l.kept = explainStep(&results[l.step])
			fallthrough
		default:
			remaining = append(remaining, l)
		}
	}
	if p.Journal != nil {
		err = appendRecords(p.Journal, gone)
	}
	return append(p.describe(remaining), list...), err
}

// describe returns leftovers for a report. A path stands for the parents that were made for it.
func (p *Run) describe(remaining []*leftover) (list []model.LeftBehind) {
	implied := map[[2]string]bool{}
	for _, l := range remaining {
		for dir := path.Dir(l.Name); l.Kind == model.ObjectPath && len(dir) > 1; dir = path.Dir(dir) {
			implied[[2]string{l.ID, dir}] = true
		}
	}
	listed := map[model.LeftBehind]bool{}
	for _, l := range remaining {
		item := model.LeftBehind{ID: l.ID, Object: model.Object{Kind: l.Kind, Name: p.Redact(l.Name)}, Kept: p.Redact(l.kept), Moved: l.moved}
		if l.step >= 0 {
			item.WaitsFor = p.Redact(p.findAwaited(l.step))
		}
		if item.WaitsFor != "" {
			item.Kept = ""
		}
		if !listed[item] && (l.Part != model.PartParent || !implied[[2]string{l.ID, l.Name}]) {
			list, listed[item] = append(list, item), true
		}
	}
	return list
}

// findAwaited returns the id of the failure for which a step waits, also through other steps, or "".
func (p *Run) findAwaited(n int) string {
	s := p.stepAt(n)
	switch o := p.resultOf(n); {
	case s.waits != "":
	case o == nil: // fail_fast
		if failure := p.findFailure(s, p.listTroubled(), hasFailed); failure != nil {
			s.waits = cmp.Or(failure.RootCause, failure.ID)
		}
	case o.Status == model.Skipped && slices.ContainsFunc(s.before, func(on *step) bool { return p.findAwaited(on.index) != "" }):
		s.waits = o.RootCause
	}
	return s.waits
}

// listWaitingPurges returns the directories whose purge waits, and notes since when.
func (p *Run) listWaitingPurges() (list []model.LeftBehind) {
	waiting := map[string]int64{}
	for _, s := range p.steps {
		if s.of != nil {
			continue
		}
		dir := &p.walked.Resources[s.dir]
		id, o := p.Redact(dir.ID()), p.resultOf(s.index)
		if since := p.standing.Waiting[id]; s.waits != "" || since != 0 && (o == nil || o.Blocks()) {
			waiting[id] = cmp.Or(since, p.Now)
		}
		if s.waits != "" {
			list = append(list, model.LeftBehind{ID: id, Object: model.Object{Kind: model.PartEntries, Name: p.Redact(findOwnPath(dir))}, WaitsFor: p.Redact(s.waits)})
		}
	}
	if len(p.Selected.Resources) == len(p.Whole.Resources) {
		p.standing.Waiting = waiting
	}
	return list
}

// noteCommands says which commands have left the manifest. Pruning cannot undo them.
func (p *Run) noteCommands() {
	if !p.Prune || p.Veto != "" {
		return
	}
	var ids []string
	for _, id := range p.standing.listCommands() {
		if p.declared()[id] == nil && !strings.Contains(id, "***") {
			ids = append(ids, id)
		}
	}
	if len(ids) > 0 {
		advice := model.Advice{Message: "no longer in the manifest: " + model.ListPaths(ids), Suggestion: "settle does not undo a command, so its effect stays"}
		p.Notes = append(p.Notes, model.Problem{Advice: advice, Note: true})
	}
}

// Standing returns the text for Options.Last of the next run, or nil when this manifest needs none.
func (p *Run) Standing(results []model.Result) []byte {
	if !p.Prune && p.ledger == nil && len(p.Last) == 0 {
		return nil
	}
	return p.standing.encode(p.Whole, results[:len(p.Selected.Resources)], p.Now, p.Redact)
}

// listPurged returns the paths that a purge has removed, or would remove.
func (p *Run) listPurged(results []model.Result) map[string]bool {
	purged := map[string]bool{}
	for i := range results {
		o := &results[i]
		purges := slices.ContainsFunc(p.Manifest.Resources[i].Objects, func(c model.Claim) bool { return c.Part == model.PartEntries })
		for _, c := range o.Causes {
			if purges && c.Kind == model.CauseUnwanted && (o.Status == model.Changed || o.Status == model.WouldRun) {
				purged[c.Object.Name] = true
			}
		}
	}
	return purged
}

// isWithin reports whether a set has a path, or a directory above it.
func isWithin(name string, set map[string]bool) bool {
	for len(name) > 1 && !set[name] {
		name = path.Dir(name)
	}
	return set[name]
}

// isLeft reports whether the object of a step is there after the run.
func isLeft(o *model.Result) bool {
	switch o.Status {
	case model.Changed, model.WouldRun, model.MayRun:
		return false
	case model.Stable:
		return !slices.ContainsFunc(o.Traces, func(t model.Trace) bool { return t.How == model.TraceGone })
	}
	return true
}

// explainStep returns why a step has left its object.
func explainStep(o *model.Result) string {
	switch {
	case o.Keep != "" || o.Status == model.Stable:
		return o.Keep
	case o.Status == model.NotReached:
		return "the run stopped before its removal"
	}
	return "this run could not remove it, and the next pruning tries again"
}

func (l *leftover) isGone(ctx context.Context, skipGuards bool) bool {
	if l.spec == nil {
		return false
	}
	d, err := l.spec.Check(ctx, model.Ask{ID: l.ID, SkipGuards: skipGuards, Acted: math.MaxInt}) // after everything that has acted
	if err == nil && l.kept == "" && l.Kind != model.ObjectPath && rank(l.Creation) == rankOther {
		l.kept = d.Keep // --prune would not help
	}
	return err == nil && isGone(&d)
}

func isGone(d *model.Decision) bool { return !d.Act && d.Keep == "" && len(d.Unread) == 0 }
