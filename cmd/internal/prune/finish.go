package prune

import (
	"context"
	"math"
	"path"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Finish returns the objects that are left behind after a walk with these results. It drops the records of
// objects that are gone by other means. With skipGuards it starts no process to find that out.
func (p *Run) Finish(ctx context.Context, results []model.Result, skipGuards bool) (list []model.LeftBehind, err error) {
	if len(p.left) == 0 {
		return nil, nil
	}
	var gone []*model.Creation
	var remaining []*leftover
	purged := p.listPurged(results)
	hasChanged := slices.ContainsFunc(results, func(o model.Result) bool { return o.Status == model.Changed })
	for _, l := range p.left {
		mayBeGone := l.step < 0 || hasChanged && results[l.step].Keep != "" // a package goes when another replaces it
		switch {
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
	return p.describe(remaining), err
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
		if !listed[item] && (l.Part != model.PartParent || !implied[[2]string{l.ID, l.Name}]) {
			list, listed[item] = append(list, item), true
		}
	}
	return list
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
	return err == nil && isGone(&d)
}

func isGone(d *model.Decision) bool { return !d.Act && d.Keep == "" && len(d.Unread) == 0 }
