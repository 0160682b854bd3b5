package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
)

// closing is the Spec of a closer during a walk.
type closing struct {
	model.Spec
	isOpen bool // the opener has run, in this run or an earlier run, or a plan expects it to
	reason string
	early  *model.Result // see recordEarlyClose
}

// Check lets the closer's own guards decide, if the pair is open or the closer is refreshed.
func (c *closing) Check(ctx context.Context, ask model.Ask) (d model.Decision, err error) {
	d.Reason = c.reason
	if c.isOpen || ask.Refresh.Due == model.Yes {
		reason := c.reason
		if !c.isOpen {
			reason = explainRefresh(ask)
		}
		ask.Refresh.Due = model.No // a refresh would override the guards
		if d, err = c.Spec.Check(ctx, ask); d.Act {
			d.Reason = reason
		}
	}
	d.Reversal = &model.Reversal{}
	return d, err
}

// explainRefresh returns why a closer runs although its pair is not open.
func explainRefresh(ask model.Ask) string {
	if len(ask.Refresh.Owed) > 0 && ask.Refresh.Owed[0].By == model.ByHand { // --only or --refresh
		return "named on the command line"
	}
	return model.RefreshReason(ask)
}

func (w *walk) adaptCloser(p *pair, t Node) Node {
	if lacksFact(t.Resource) {
		return t
	}
	c := &closing{Spec: t.Resource.Spec, isOpen: w.mustClose(p.closer), reason: "closes " + p.Opener, early: p.early}
	t.Resource = withSpec(t.Resource, c)
	t.Ask.Refresh.Owed = slices.DeleteFunc(t.Ask.Refresh.Owed, func(o model.OwedRefresh) bool { return o.IsCleanup })
	if c.isOpen || len(t.Ask.Refresh.Owed)+len(t.Ask.Refresh.By) == 0 {
		t.Ask.Refresh.Due = model.No // reports show a cleanup as a command that runs
	}
	if p.opener >= 0 && w.results[p.opener].Status.IsDue() { // in a plan, the opener may change what the guards read
		t.MayBy = p.Opener
	}
	switch {
	case w.hasOpened(p):
	case c.isOpen:
		c.reason = "cleanup outstanding " + p.owed[0].DescribeCleanup()
		t.Stray = cmp.Or(t.Stray, w.findStrayInside(p))
	default:
		c.reason = p.Opener + " has not run"
	}
	return t
}

// mustClose reports whether resource n is the closer of an open pair.
func (w *walk) mustClose(n int) bool {
	p := w.pairOf(n)
	return p != nil && p.closer == n && (len(p.owed) > 0 || w.hasOpened(p))
}

// hasOpened reports whether this run has attempted the opener or, in a plan, certainly will.
func (w *walk) hasOpened(p *pair) bool {
	if p.opener < 0 {
		return false
	}
	o := &w.results[p.opener]
	return o.Acted || o.Status == model.WouldRun || o.Status == model.WouldRefresh
}

// findStrayInside returns a process of a killed run that still runs in the open pair, such as a migration, or nil.
func (w *walk) findStrayInside(p *pair) *model.StrayProcess {
	if len(p.owed) == 0 {
		return nil
	}
	sources := slices.Clone(p.owed)
	for _, id := range p.Inside {
		sources = append(sources, model.OwedRefresh{By: id})
	}
	return w.findStray(&w.m.Resources[p.closer], sources)
}

// actAsCloser calls act for the closer of an open pair. Neither the end of ctx nor an unwritable journal stops it at once.
func (w *walk) actAsCloser(ctx context.Context, t Node, act Act) (model.Result, Rest) {
	late, release := w.withGrace(ctx)
	defer release()
	o, rest := act(late, t)
	if rest == nil {
		o.Settles = o.Status == model.Stable
		return o, nil
	}
	return o, func(ctx context.Context, stage model.Stage) model.Result {
		late, release := w.withGrace(ctx)
		defer release()
		if record := stage.Started; record != nil {
			stage.Started = func(p model.Process) error {
				_ = record(p) // Run returns the journal's error
				return nil
			}
		}
		o := rest(late, stage)
		isEndedBySignal := o.Signal == "SIGKILL" || model.HasCause(o.Causes, model.CauseInterrupted) // the second, or Ctrl-C on the terminal
		if ctx.Err() != nil && o.Status == model.Failed && isEndedBySignal {
			o.Ignored, o.Causes = false, nil
			endWith(&o, model.Interrupted, context.Cause(ctx))
		}
		return o
	}
}

// withGrace returns a context that ends Options.Grace after ctx, or after this call if ctx has ended already.
func (w *walk) withGrace(ctx context.Context) (late context.Context, release func()) {
	late, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		_ = model.Sleep(late, max(w.opts.Grace, time.Second))
		cancel(context.Cause(ctx))
	})
	return late, func() {
		stop()
		cancel(nil)
	}
}

// passFailureOn makes a closer that ran despite a failed dependency block its own dependents.
func (w *walk) passFailureOn(n int, o *model.Result) {
	if !w.mustClose(n) || o.Blocks() {
		return
	}
	if cause, ok := w.blocked(n); ok {
		root := w.findRoot(cause)
		w.nodes[n].root, o.PassesOn = root, w.results[root].ID
		o.IsStopped = w.results[cause].IsStopped
	}
}

// defersCloser reports whether resource n is a closer that was checked, but not started because the walk stopped.
// closeAfterStop then runs it.
func (w *walk) defersCloser(n int, o *model.Result) bool {
	if o.Status != model.NotReached || o.Stop != nil || !w.mustClose(n) {
		return false
	}
	w.pairOf(n).isDeferred = true
	return true
}

// closeAfterStop runs the closers that a stopped walk has not reached, including those of later passes. It runs an earlier
// run's cleanup only after FailFast, because a lasting failure would otherwise prevent it in every run.
func (w *walk) closeAfterStop(ctx context.Context) {
	if !w.stopped.Load() && ctx.Err() == nil {
		return
	}
	isFailFast := cmp.Or(w.stop, w.err, ctx.Err()) == nil
	for _, p := range w.pairs.all {
		isOpenedNow := p.opener >= 0 && w.results[p.opener].Acted
		if w.canClose(p) && (p.isDeferred || isOpenedNow || isFailFast && len(p.owed) > 0) {
			w.closeNow(ctx, p)
		}
	}
}

// canClose reports whether the closer of p is enabled, fully known, and has not had its turn.
func (w *walk) canClose(p *pair) bool {
	r := &w.m.Resources[p.closer]
	return w.results[p.closer].Status == model.NotReached && r.Off == nil && !lacksFact(r)
}

// closeNow runs a closer in the deciding goroutine, when no worker is left.
func (w *walk) closeNow(ctx context.Context, p *pair) {
	if !p.isDeferred {
		w.noteStart(p.closer)
	}
	msg := message{n: p.closer}
	msg.result, msg.rest = w.act(ctx, w.newNode(p.closer))
	if msg.rest != nil {
		w.records = append(w.records, w.beginRecord(msg))
		w.append(w.needsSync(msg))
		msg = w.finish(ctx, msg, true)
	}
	w.end(p.closer, msg.result)
}

// listOwedClosers returns the closers that have to run before p opens again, because an earlier run left it open: the
// owed closers of inner pairs, and then its own.
func (w *walk) listOwedClosers(p *pair) (closers []Node) {
	if len(p.owed) == 0 {
		return nil
	}
	inside := slices.DeleteFunc(slices.Clone(p.ahead), func(n int) bool { return n == p.closer })
	for _, n := range append(inside, p.closer) {
		inner := w.pairOf(n)
		if !w.mustClose(n) || !w.canClose(inner) || inner != p && !slices.Contains(w.pairs.around[inner.opener], p) {
			continue
		}
		t := Node{
			Resource: &w.m.Resources[n], Index: n, ID: inner.Closer, Ask: model.Ask{ID: inner.Closer}, now: w.opts.Now,
		}
		t.Ask.Force = w.opts.Forces(t.Resource)
		closers = append(closers, w.adaptCloser(inner, t))
	}
	return closers
}

// closeFirst returns the work of an opener, preceded by spec.owedClosers. checked is the opener's result so
// far. The opener fails if its own closer does. A failed inner closer gets another attempt once this pair is open again.
func (w *walk) closeFirst(spec *opening, checked model.Result, open Rest) Rest {
	return func(ctx context.Context, stage model.Stage) model.Result {
		for _, t := range spec.owedClosers {
			o, p := w.closeEarly(ctx, t, stage), w.pairOf(t.Index)
			switch isOwn := p.Opener == checked.ID; {
			case isOwn && o.Blocks():
				checked.Acted = true // its begin is in the journal, and needs an end
				checked.Output, checked.Truncated = o.Output, o.Truncated
				endWith(&checked, o.Status, fmt.Errorf("not started, because the outstanding cleanup %s did not succeed: %s", o.ID, o.Reason))
				return checked
			case isOwn:
				if w.staysClosed(ctx, spec, &checked) {
					w.recordEarlyClose(p, &o)
					return checked
				}
			case !o.Blocks():
				w.recordEarlyClose(p, &o)
			}
		}
		return open(ctx, stage)
	}
}

// staysClosed performs the recheck of an opener, if it has one. If the guards skip the opener again, or fail, it completes
// the result in checked, and returns true.
func (w *walk) staysClosed(ctx context.Context, spec *opening, checked *model.Result) bool {
	if spec.recheck == nil {
		return false
	}
	switch d, err := spec.declared.Check(ctx, *spec.recheck); {
	case ctx.Err() != nil:
		endWith(checked, model.Interrupted, context.Cause(ctx))
	case err != nil:
		endWith(checked, model.Failed, err)
	case d.Act:
		return false
	default:
		checked.Status, checked.Reason, checked.Causes, checked.Guards = model.Stable, d.Reason, d.Causes, d.Guards
		checked.Settles = spec.recheck.Refresh.Due == model.Yes
	}
	ended := model.Record{Kind: model.RecordEnded, Run: w.plan.Run, ID: checked.ID, End: model.EndNothing} // its begin is in the journal
	checked.Stop = w.opts.Journal.Append([]model.Record{ended}, false)
	return true
}

// closeEarly runs a closer before its turn. Its process is recorded under the opener. The result has its output only if a
// report may show it.
func (w *walk) closeEarly(ctx context.Context, t Node, opener model.Stage) model.Result {
	o, rest := w.actAsCloser(ctx, t, Apply)
	if rest != nil {
		o = rest(ctx, model.Stage{Started: opener.Started, ProcessTag: model.AttemptTag(opener.ProcessTag, 0)})
	}
	if t.Resource.Sensitive || t.Resource.Spec.About().Shown.Quiet {
		o.Output = ""
	}
	return o
}

// recordEarlyClose records that the closer of p has run before its turn, with result o. It stays owed if it has subscribers,
// because only a run in its own turn refreshes them. The worker may write to p, because its readers wait for the opener.
func (w *walk) recordEarlyClose(p *pair, o *model.Result) {
	r := &w.m.Resources[p.closer]
	settled := model.Record{Kind: model.RecordSettled, Run: w.plan.Run, ID: r.ID(), Alias: r.AliasID()}
	if !r.Publishes() && w.opts.Journal.Append([]model.Record{settled}, false) == nil {
		p.owed, p.early = nil, o
	}
}
