package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Preview decides what Apply would do, and changes nothing. It takes into account
// that a resource which runs before may change the answers of this check.
func Preview(ctx context.Context, t Task) (model.Result, Rest) {
	t.Ask.Preview = true
	o, d, err := check(ctx, &t)
	if err == nil && t.Follows {
		lookBehindGuards(ctx, &t, &o, &d)
	}
	if d.Foreseen {
		t.Upstream = t.unseen
	}
	t.Upstream = findDoubt(&t, &d, err)
	if waiting, ok := errors.AsType[model.WaitError](err); ok {
		err = excuse(&t, waiting, err)
	} else if t.Upstream == "" && err != nil {
		err = findUnconnected(&t, err)
	}
	reportLacks(&t, &o, d.Lacks)
	for _, obstacle := range d.Obstacles {
		reportObstacle(&t, &o, obstacle)
	}
	switch {
	case o.Status == model.Interrupted:
		return o, nil
	case err != nil && t.Upstream == "":
		return failed(t.Resource, o, err), nil
	}
	foresee(&t, &d, &o, err)
	if o.Status != model.Stable {
		announce(&t, &d, &o)
	}
	return o, nil
}

// announce notes the effects of a due resource on the later ones.
func announce(t *Task, d *model.Decision, o *model.Result) {
	if len(o.RefreshedBy) == 0 && t.MayBy != "" && o.Status == model.MayRun {
		o.RefreshedBy = []string{t.MayBy}
	}
	about := t.Resource.Spec.About()
	if d.Quiet && t.Upstream == "" { // it changes nothing that another resource reads
		return
	}
	o.Pending, o.Leaves = !about.Check, d.Leaves
	o.Refreshes = foreseeRefresh(about, o.Status)
}

// lookBehindGuards adds the change that a resource makes if a guard which stops it now passes later.
// Where there is no such change, the guards are no cause of doubt.
func lookBehindGuards(ctx context.Context, t *Task, o *model.Result, d *model.Decision) {
	guarded, ok := t.Resource.Spec.(model.Guarded)
	if !ok || len(d.Guards) == 0 {
		return
	}
	if !model.HasCause(d.Causes, model.CauseGuard) {
		if !d.Act {
			d.Guards, d.Read = nil, slices.DeleteFunc(d.Read, isGuard)
		}
		return
	}
	bare, r := *t, *t.Resource
	r.Spec, bare.Resource = guarded.Unguarded(), &r
	behind, inner, err := check(ctx, &bare)
	switch {
	case err != nil || len(inner.Unread) > 0: // the guard may be there to prevent just that
	case inner.Act:
		o.Action, o.Reason, o.Diff, o.Change, o.RefreshedBy = behind.Action, behind.Reason, behind.Diff, behind.Change, behind.RefreshedBy
		o.Causes, d.Act = append(behind.Causes, o.Causes...), true
	default:
		d.Guards, d.Read, d.Foreseen = nil, inner.Read, inner.Foreseen
	}
}

func isGuard(property string) bool { return property == "onlyif" || property == "unless" }

// findUnconnected looks for an earlier resource that may end the error of a check, although no
// edge says so. It makes that resource the cause of doubt, or returns the error with advice.
func findUnconnected(t *Task, err error) error {
	unready, ok := errors.AsType[model.UnreadyError](err)
	if !ok {
		return err
	}
	maker := chooseMaker(t.Resource, t.earlier)
	if n := len(t.earlier); maker == "" && n > 0 && !onlyRuns(t.Resource) {
		maker = t.earlier[n-1].ID() // it may ask a service
	}
	switch {
	case maker == "" && unready.AnyEdge && t.Follows:
		t.Upstream = t.first
		return unready // its outcome is open
	case maker == "":
	case unready.NeedsEdge:
		return fmt.Errorf("%w; if %s creates it, add require: %[2]s", err, maker)
	default:
		t.Upstream, t.maker = maker, maker
	}
	return err
}

// findDoubt returns the id of a resource that may change the answer of a check, or "".
func findDoubt(t *Task, d *model.Decision, err error) string {
	switch {
	case t.Resource.Removal && err == nil && d.Keep == "": // it follows all others, which can only end a reason to keep
		return t.Ask.Ahead.Doubt()
	case len(d.Guards) > 0: // a guard may read anything
		return cmp.Or(t.Upstream, t.Ask.Ahead.Doubt(), t.first)
	case t.Resource.KeepsPlace && !d.Act && d.Action == model.ActionRemove: // a task has no edge to the package that brings its file
		return cmp.Or(t.Upstream, t.Ask.Ahead.Doubt(), findInstaller(t.earlier))
	}
	return cmp.Or(t.Upstream, t.Ask.Ahead.Doubt())
}

// reportObstacle reports why acting would fail now. A resource upstream may create the
// directory or program that is missing. A missing account is always named, because it is
// often a misspelling.
func reportObstacle(t *Task, o *model.Result, obstacle error) {
	_, isAccount := errors.AsType[model.MissingAccountError](obstacle)
	creator := cmp.Or(t.Ask.Ahead.Doubt(), t.unseen)
	switch {
	case isAccount && creator != "":
		o.Notes = append(o.Notes, fmt.Sprintf("%s, and no resource declares it: this fails unless %s creates it", obstacle, creator))
	case isAccount || !t.Follows || !errors.Is(obstacle, fs.ErrNotExist):
		o.Warn(obstacle.Error())
	}
}

// foresee sets the status of a resource in a preview, and its reason. An error
// of the check may be gone once the resource upstream has run.
func foresee(t *Task, d *model.Decision, o *model.Result, err error) {
	o.Status = model.MayRun
	switch {
	case err != nil:
		await(t, d, o, err)
	case len(d.Unread) > 0:
		o.Reason = strings.Join(d.Unread, " and ") + " not read"
	case t.Upstream != "" && (len(d.Read) > 0 || d.Keep != "" && !t.Resource.Spec.About().Stays || t.Resource.Spec.About().Independent):
		doubt(t, d, o)
	case d.Act && d.MayChange:
	case d.Act && t.Ask.Refresh == model.Yes:
		o.Status = model.WouldRefresh
	case d.Act:
		o.Status = model.WouldRun
	case t.MayBy != "":
		dependOn(o, t.MayBy, "if "+t.MayBy+" changes")
	default:
		o.Status = model.Stable
	}
}

// doubt sets the reason of a resource whose check may have another answer after t.Upstream.
func doubt(t *Task, d *model.Decision, o *model.Result) {
	switch reason := describeDoubt(t, d, o.Reason); {
	case reason == "":
		follow(o, t.Upstream, model.DescribeFollower(o.Reason, t.Upstream))
	case d.Hedged && d.Action == model.ActionCreate && !d.MayChange && len(d.Guards) == 0: // only its details are open
		follow(o, t.Upstream, reason)
	case d.Act && len(d.Guards) > 0 && !d.Hedged && t.Resource.Spec.About().Guarded && o.Reason != "":
		dependOn(o, t.Upstream, reason+"; "+o.Reason)
	default:
		dependOn(o, t.Upstream, reason)
	}
}

// await sets the reason of a resource whose check fails until an earlier resource has run.
func await(t *Task, d *model.Decision, o *model.Result, err error) {
	maker := cmp.Or(t.maker, t.unseen, t.Upstream)
	awaited, ok := errors.AsType[model.AwaitedError](err)
	switch {
	case !ok:
		makers := []string{maker}
		unready, isUnready := errors.AsType[model.UnreadyError](err)
		_, isWaiting := errors.AsType[model.WaitError](err)
		if isWaiting || isUnready && len(t.awaited) > 0 && !onlyRuns(t.Resource) { // it may lack an account or a service too
			makers = t.awaited
		}
		words := cmp.Or(unready.Words, err.Error())
		for _, id := range makers {
			dependOn(o, id, fmt.Sprintf("known after %s; now: %s", model.ListPaths(makers), words))
			o.Brief.Reason = "known after " + makers[0]
		}
		if len(d.Lacks) == 0 && !t.isProvided {
			o.Brief.Error = words
		}
	case len(d.Guards) > 0:
		dependOn(o, maker, fmt.Sprintf("depends on %s after %s runs; %s", d.Guards[len(d.Guards)-1].Property, maker, err))
	case len(d.Unread) > 0:
		dependOn(o, maker, fmt.Sprintf("%s not read; %s", strings.Join(d.Unread, " and "), err))
	default:
		follow(o, maker, fmt.Sprintf("once %s has created %s", maker, awaited.Name))
	}
}

func dependOn(o *model.Result, id, reason string) {
	o.Reason = reason
	o.Causes = append(o.Causes, model.Cause{Kind: model.CauseUpstream, Object: model.Object{Kind: model.ObjectResource, Name: id}})
}

// follow is dependOn for a resource that ends as declared in any case.
func follow(o *model.Result, id, reason string) {
	dependOn(o, id, reason)
	o.Causes = append(o.Causes, model.Cause{Kind: model.CauseSameOutcome})
}

// describeDoubt says how the resource upstream may change the outcome. It returns "" when
// that resource can only do the work first.
func describeDoubt(t *Task, d *model.Decision, reason string) string {
	hasObject := slices.ContainsFunc(t.Resource.Objects, func(c model.Claim) bool { return c.Role != model.RoleNeeds })
	switch {
	case d.Keep != "":
		return fmt.Sprintf("will be kept (%s), unless %s changes that", d.Keep, t.Upstream)
	case d.Hedged:
		return reason
	case len(d.Read) > 0 && (len(d.Guards) > 0 || !hasObject || t.Resource.Spec.About().MayChange || d.Act && d.Action == model.NoAction):
		return fmt.Sprintf("depends on %s after %s runs", d.Read[len(d.Read)-1], t.Upstream)
	case !d.Act:
		return describeCondition(t, d)
	case d.MayChange:
		return reason + "; known after " + t.Upstream
	}
	return ""
}

// describeCondition says what would make a resource act that is as declared now.
func describeCondition(t *Task, d *model.Decision) string {
	switch {
	case t.MayBy != "" && onlyRuns(t.Resource):
		return "will be refreshed if " + t.MayBy + " changes"
	case d.Action != model.ActionRemove:
		return "needs no change now, but may need one after " + t.Upstream
	case t.Resource.Objects[0].Name != t.Resource.Name:
		return "if " + t.Upstream + " creates " + t.Resource.Objects[0].Name
	}
	return "if " + t.Upstream + " creates it"
}

// foreseeRefresh returns whether a resource that is going to act refreshes its
// subscribers.
func foreseeRefresh(about model.About, status model.Status) model.Certainty {
	switch {
	case about.Check:
		return model.No
	case about.MayChange || status == model.MayRun:
		return model.Maybe
	}
	return model.Yes
}
