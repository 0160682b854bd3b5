package verdict

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// Before has what passed before the first change of a run, by id. Access, WasRunning and IsEdited have keys of their own.
type Before = map[string]bool

// Options are what a judge needs beside its run.
type Options struct {
	Last      []byte // of Encode, from the last run
	Inherited Before // of an earlier run that has had no verdict; may be nil

	// Only a run that undoes needs the other fields.
	Access Access
	// MayUndo reports whether an undo of some resources would do anything. Only then is patience worth its time.
	MayUndo func(covers []string) bool
	// FindFormer returns the form in which a check has last passed, or nil unless the check has been edited since.
	FindFormer func(model.Check) model.FactReader
}

// Judge is the judge of one run.
type Judge struct {
	run  *scope.Run
	opts Options
	last map[string]bool // of the checks that have ever passed: whether they passed last time

	mu       sync.Mutex
	before   Before // nil before the first change
	answers  []Answer
	askedAt  time.Time // when the patience of the answers began
	isFresh  bool      // nothing has acted since the answers
	hasActed bool
	isUndone bool
}

// New returns the judge of a run.
func New(run *scope.Run, opts Options) *Judge {
	j := &Judge{run: run, opts: opts, last: map[string]bool{}, before: opts.Inherited}
	_ = json.Unmarshal(opts.Last, &j.last) // without it, each check counts as new
	return j
}

// Begin is called before a resource acts. The first call asks what passes.
func (j *Judge) Begin(ctx context.Context) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.askBefore(ctx)
	j.isFresh = false
	j.hasActed = true
}

func (j *Judge) askBefore(ctx context.Context) {
	if j.before != nil {
		return
	}
	j.before = Before{}
	// A check that has failed last time is likely to fail again, and its tries would delay the repair.
	j.answers = j.askChecks(ctx, func(id string) bool { return j.last[id] })
	j.answers = append(j.answers, j.readSigns(ctx)...)
	j.isFresh = true
	all := slices.Concat(j.answers, j.ForeseeAdmins(ctx))
	for _, a := range all {
		j.before[a.ID] = j.countsAsPassed(a)
	}
	if j.run.Recorder != nil && !j.run.Undoes() { // the hold of settle undo needs to know which services ran
		all = append(all, j.readSignsOf(ctx, func(t model.Type) bool { return t.Name == "service" })...)
	}
	for _, a := range all {
		if a.Err == nil && !a.Started.IsZero() {
			j.before[undo.RunningPrefix+a.ID] = true
		}
	}
	if j.run.Undoes() {
		j.opts.Access.Remember(j.before, all)
		j.askFormerForms(ctx)
	}
}

func (j *Judge) countsAsPassed(a Answer) bool {
	if !a.IsAsked {
		return j.last[a.ID]
	}
	return a.Err == nil && !a.IsYoung
}

// Before returns what passed before the first change. It is nil until then.
func (j *Judge) Before() Before { return j.before }

// WasRunning reports whether the process of a service ran before the first change.
// A service can pass without running, as an idle sshd does behind its socket. Only a run that records its changes reads this.
func (j *Judge) WasRunning(id string) bool { return j.before[undo.RunningPrefix+id] }

// IsWorse reports whether something passed before the run's first change, and fails now.
func (j *Judge) IsWorse(a Answer) bool {
	return a.Status() == model.CheckFailed && (j.before[a.ID] || a.Former == model.CheckFailed)
}

// ListWorse returns those of some answers that are worse.
func (j *Judge) ListWorse(answers []Answer) []Answer {
	return slices.DeleteFunc(slices.Clone(answers), func(a Answer) bool { return !j.IsWorse(a) })
}

// Ask returns the answers as the machine is now. It keeps asking for those that have patience (patience.go).
// A run without a change reads no signs.
func (j *Judge) Ask(ctx context.Context) []Answer {
	return j.ask(ctx, func(Answer) bool { return true })
}

// ask is Ask for a caller to whom only some of the answers matter that are not worse.
func (j *Judge) ask(ctx context.Context, matters func(Answer) bool) []Answer {
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.isFresh {
		j.answers = j.askChecks(ctx, func(string) bool { return true })
		if j.before != nil {
			j.answers = append(j.answers, j.readSigns(ctx)...)
		}
		j.askedAt = time.Now()
		j.isFresh = true
	}
	j.wait(ctx, matters)
	return slices.Clone(j.answers)
}

// Expire says that the checks have changed since the last answers.
func (j *Judge) Expire() { j.isFresh = false }

// AskAgain returns new answers, after an undo.
func (j *Judge) AskAgain(ctx context.Context) []Answer {
	j.isUndone = true
	j.Expire()
	return j.Ask(ctx)
}

// askChecks asks each check, with all of its tries where getsTries says so.
func (j *Judge) askChecks(ctx context.Context, getsTries func(id string) bool) (answers []Answer) {
	for _, c := range j.run.FindWhole().Checks {
		a := Answer{Check: c}
		switch {
		case c.Spec == nil || j.skips(c):
		case getsTries(c.ID):
			j.await(c.ID, func() { a.try(ctx) })
		default:
			j.await(c.ID, func() { a.ask(ctx) })
		}
		j.askFormerForm(ctx, &a)
		answers = append(answers, a)
	}
	return answers
}

// skips reports whether a check is not asked: with --no-guards, or when the run has none of the resources that it covers.
func (j *Judge) skips(c model.Check) bool {
	if j.run.SkipGuards {
		return true
	}
	if j.run.Selection.SelectsAll() || len(c.Covers) == 0 {
		return false
	}
	selected := j.run.Project.Manifest.ListIDs()
	return !slices.ContainsFunc(c.Covers, func(id string) bool { return selected[id] })
}

// readSigns reads the signs. A run that does not undo reads only those of a lock-out.
func (j *Judge) readSigns(ctx context.Context) []Answer {
	signs := j.readSignsOf(ctx, func(t model.Type) bool {
		if t.LocksOut {
			return !j.run.HasLogin // a real login tells more
		}
		return j.run.Undoes()
	})
	if !j.run.Undoes() {
		return signs
	}
	signs = append(signs, j.readSudoers(ctx)...)
	return j.opts.Access.AddSigns(ctx, j.before, signs)
}

func (j *Judge) readSignsOf(ctx context.Context, isAsked func(model.Type) bool) (answers []Answer) {
	for _, t := range j.run.Project.Types {
		if t.ReadSigns == nil || !isAsked(t) {
			continue
		}
		for _, s := range t.ReadSigns(ctx) {
			answers = append(answers, NewSign(ctx, s))
		}
	}
	return answers
}

// FindObjection returns the id of the answer that keeps a late removal from acting, or "".
func (j *Judge) FindObjection(ctx context.Context) string {
	if !j.run.IsPlan {
		j.mu.Lock()
		j.askBefore(ctx)
		j.mu.Unlock()
	}
	answers := j.ask(ctx, j.objects) // the removal may be the repair of any other check
	if at := slices.IndexFunc(answers, j.objects); at >= 0 {
		return answers[at].ID
	}
	return ""
}

// objects reports whether an answer keeps a late removal from acting.
func (j *Judge) objects(a Answer) bool {
	if a.ID == model.CheckPort { // the refresh of sshd may follow the removals
		return false
	}
	if a.IsSign {
		return j.run.Undoes() && j.IsWorse(a)
	}
	_, hasEverPassed := j.last[a.ID]
	isUnproven := a.Status() == model.CheckFailed && !hasEverPassed // the successor may not work yet
	return j.IsWorse(a) || isUnproven
}

// ListLastAnswers returns the answers that the judge has been given last, without asking.
func (j *Judge) ListLastAnswers() []Answer { return j.answers }

// Encode returns Options.Last for the next run, or nil.
func (j *Judge) Encode() []byte {
	last := map[string]bool{}
	for _, a := range j.answers {
		passes, hadPassed := j.last[a.ID]
		if a.IsAsked {
			passes = a.Err == nil
		}
		hasEverPassed := passes || hadPassed || j.before[a.ID]
		if hasEverPassed && !a.IsSign {
			last[a.ID] = passes
		}
	}
	if len(last) == 0 {
		return nil
	}
	text, _ := json.Marshal(last) // it has only booleans
	return text
}
