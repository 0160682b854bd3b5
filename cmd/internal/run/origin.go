package run

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"os"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/argfiles"
	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/cmd/internal/run/state"
	"github.com/settle-cm/settle/cmd/internal/run/timer"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// describeRun returns this process as the holder of the lock, with what the history keeps of its origin.
func (j *Request) describeRun(ctx context.Context, l *Loaded) journal.Holder {
	h := state.DescribeProcess(l.Report.Run, l.Report.Started, j.Labels)
	h.IsPartial = !j.Selection.SelectsAll()
	if l.options.Guest != nil {
		project := l.findCheckout(ctx)
		h.Commit, h.Operator = project.Commit, project.By
		return h
	}
	if h.Timer = timer.FindOwn(); h.Timer != "" || l.hasHosts() { // any other apply is spared the time for git
		h.Commit = l.findCheckout(ctx).Commit
	}
	return h
}

// hasHosts reports whether the manifest, which may be broken, or the command names a file of hosts.
func (l *Loaded) hasHosts() bool {
	text := l.Source.Bytes
	return l.inventory().IsListed || bytes.Contains(text, []byte("hosts")) && len(bytes.TrimSpace(argfiles.KeepKeys(text, "hosts"))) > 0
}

// readCheckout asks git about the directory of the manifest, once.
func (l *Loaded) readCheckout(ctx context.Context) *checkout.Dir {
	if l.checkout == nil {
		l.checkout = new(checkout.Read(ctx, l.Source.Dir))
	}
	return l.checkout
}

// findCheckout returns the checkout of the operator, or the one in which the manifest lies.
func (l *Loaded) findCheckout(ctx context.Context) (project model.Checkout) {
	switch {
	case l.options.Guest != nil:
		_, project = l.options.Guest.Visitor()
	case l.Source.Identity != "" && checkout.MayBeInGit(l.Source.Dir):
		project = l.readCheckout(ctx).Checkout
	}
	return project
}

// FindIdentity returns the identity of the state, also for a manifest that does not load, or "".
func (l *Loaded) FindIdentity() string {
	switch {
	case l.Whole != nil:
		return l.Whole.Identity
	case l.Report.Name != "":
		return l.Report.Name
	}
	if name, hasKey := argfiles.ReadPlainName(l.Source.Bytes); hasKey {
		return name
	}
	return l.Source.Identity
}

// LocateByName returns the state of a manifest with an identity, also if the manifest does not load.
func (l *Loaded) LocateByName(dir, identity string) (journal.Store, error) {
	former := argfiles.ReadPlainFormerName(l.Source.Bytes)
	if l.Whole != nil {
		former = cmp.Or(l.Whole.FormerName, former)
	}
	return state.LocateRenamed(dir, identity, former)
}

// recoverSource reads the manifest of a run that was refused before it read that file, as for a missing --var-file.
func (l *Loaded) recoverSource(ctx context.Context) {
	info, err := os.Stat(l.Report.Manifest)
	if l.Source.Bytes == nil && err == nil && info.Mode().IsRegular() {
		l.Source, _, _ = argfiles.ReadManifest(ctx, l.Report.Manifest, strings.NewReader("")) // without it, the run is not stored
	}
}

// recordRefusal stores an apply that has ended before its first resource, for settle status. The run has its
// error already, so one of storing it is not reported.
func (r *run) recordRefusal(ctx context.Context) {
	if r.Mode != "apply" || r.NoState {
		return
	}
	r.l.recoverSource(ctx)
	store, err := r.l.LocateByName(r.StateDir, r.l.FindIdentity())
	if err != nil || store.Identity == "" {
		return
	}
	report, h := &r.l.Report, r.describeRun(ctx, r.l)
	isByHand := h.Timer == "" && h.Operator == ""
	if isByHand && !store.Exists() { // a first attempt with a typing error leaves nothing behind
		return
	}
	refused := model.RefusedRun{Error: report.Error, RunRecord: model.RunRecord{
		Run: h.Run, Started: h.Since, DurationMS: report.DurationMS, User: h.User, Admin: h.Admin,
		Mode: r.Mode, ExitCode: &report.ExitCode, RunOrigin: h.RunOrigin,
	}}
	refused.WaitsSince = r.waitsSince
	if len(report.Problems) > 0 {
		refused.Problem = &report.Problems[0].Pos
	}
	if at := r.findRefusedLine(); at != nil { // the message may quote a secret, and none is known yet
		refused.Problem, refused.Error = at, "a problem at "+at.String()
	}
	_ = store.SaveRefused(refused)
}

// findRefusedLine returns the line that has stopped a run before its load, as in a file of hosts, or nil.
func (r *run) findRefusedLine() *model.Pos {
	if r.l.Refused == nil {
		return nil
	}
	if problems, _ := errors.AsType[model.Problems](r.l.Refused); len(problems) > 0 && problems[0].Line > 0 {
		return &problems[0].Pos
	}
	return nil
}
