package examine

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources"
)

// FindFaults runs the stored health checks of one manifest on this host. The caller fills in Host. It calls warn if the
// results cannot be saved, as on a full disk.
func FindFaults(ctx context.Context, store journal.Store, w resources.World, now time.Time, warn func(error)) health.Faults {
	h := health.Faults{Manifest: store.Identity, Time: now, Faults: []model.Fault{}}
	if err := store.FindUntrusted(); err != nil { // stored checks are commands, so the state must be trusted
		h.ExitCode, h.Error = exit.Failed, err.Error()
		return h
	}
	stored := health.DecodeQuestions(store.ReadQuestions())
	runs := findRunFaults(store, stored, now)
	h.IsApplying, h.IsPaused = runs.isApplying, runs.isPaused
	if stored == nil {
		h.Faults = append(runs.faults, NewNoChecksFault(now, "no apply has stored any checks"))
		h.ExitCode = exit.Failed
		return h
	}
	last := health.DecodeAnswers(store.ReadAnswers())
	next := health.Answers{Time: now, Failing: map[string]time.Time{}}
	access := newAccessTest(store, last.AccessPassed, runs.changed, now)
	failures := runAll(ctx, w, stored.Questions, access, journal.Key(store.Dir))
	if ctx.Err() != nil {
		return h
	}
	for i := range failures {
		f := &failures[i]
		f.text = shorten(f.text, stored.Secrets)
		f.since = cmp.Or(last.Failing[f.ID], now)
		next.Failing[f.ID] = f.since
	}
	h.Questions, h.NotAsked = count(stored.Questions)
	h.Questions += access.count()
	next.Faults, h.Pending = runs.groupFaults(failures, now)
	for _, id := range runs.listWaiting() {
		delete(next.Failing, id)
	}
	next.AccessPassed = access.passed
	if h.Faults = append(h.Faults, slices.Concat(runs.faults, next.Faults)...); len(h.Faults) > 0 {
		h.ExitCode = exit.Failed
	}
	if err := store.SaveAnswers(next.Encode()); err != nil {
		warn(err)
	}
	return h
}

// NewNoChecksFault returns the fault for a host that has no stored health checks.
func NewNoChecksFault(now time.Time, why string) model.Fault {
	return model.Fault{ID: idQuestions, Since: now, Text: why + ": settle check needs one apply of the whole manifest"}
}

// FindDeclaring returns the identity of the manifest that stored the check id, or "". If several did, the most recently
// applied wins.
func FindDeclaring(dir, id string) string {
	for _, text := range (journal.Store{Dir: dir}).ReadAllQuestions() {
		if stored := health.DecodeQuestions(text); stored.Has(id) {
			return stored.Name
		}
	}
	return ""
}

func count(all []model.Question) (asked int, notAsked []string) {
	for _, q := range all {
		if q.Form == nil {
			notAsked = append(notAsked, q.ID)
		}
	}
	return len(all) - len(notAsked), notAsked
}
