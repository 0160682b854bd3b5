// Package verdict asks the checks, the signs of the types and the login before and after the changes of a run,
// and tells what has become worse.
package verdict

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
)

// Options are what a judge needs of its run.
type Options struct {
	Current func() (*model.Manifest, []model.Type) // they change from pass to pass
	Undoes  bool                                   // the run has undo: auto
	// Skips reports whether a check is not asked in this run. It may be nil without checks.
	Skips     func(model.Check) bool
	IsPlan    bool
	Last      []byte          // of Encode, from the last run
	Inherited map[string]bool // what passed before an earlier run that has had no verdict; may be nil
	// FollowsLockOut is set while an undone lock-out has its hold.
	FollowsLockOut bool
	// IsLeaver reports whether a user has left the manifest. The checks are asked before the account is pruned.
	IsLeaver func(name string) bool
	// MayUndo reports whether an undo of some resources would do anything. Only then is patience worth its time.
	MayUndo func(covers []string) bool
	// HasLogin reports whether a new login tells of a lock-out. It may be that of another user.
	HasLogin func() bool
	Inform   func(message string)
	// AddFirewalls adds the types that can lock the admins out although the manifest does not use them. Only Undoes needs it.
	AddFirewalls func([]model.Type) []model.Type
}

// Judge is the judge of one run.
type Judge struct {
	Options
	mu       sync.Mutex
	last     map[string]bool // of the checks that have ever passed: whether they passed last time
	before   map[string]bool // nil before the first change
	answers  []Answer
	reached  []string // of the last model.LockOut
	isUndone bool
	isFresh  bool // nothing has acted since the answers
}

// Answer is the answer of a check or a sign.
type Answer struct {
	model.Check
	Err      error
	IsAsked  bool
	IsSign   bool
	IsYoung  bool
	Account  string // as in model.Sign
	Admins   Admins // only for model.CheckAdmin
	Duration time.Duration

	IsOfFirewall bool // only for model.CheckPort: Err is that of a firewall
	isAdmitted   bool // only for model.CheckPort: there may be a firewall, and none closes ssh
}

// IsOfAccess reports whether a failure is a lock-out.
func (a *Answer) IsOfAccess() bool { return a.Account != "" || a.ID == model.CheckAdmin }

// Status returns the answer as a report has it.
func (a *Answer) Status() model.CheckStatus {
	switch {
	case !a.IsAsked:
		return model.CheckUnasked
	case a.Err != nil:
		return model.CheckFailed
	}
	return model.CheckPassed
}

// New returns the judge of a run.
func New(o Options) *Judge {
	j := &Judge{Options: o, last: map[string]bool{}, before: o.Inherited}
	_ = json.Unmarshal(o.Last, &j.last) // without it, each check counts as new
	return j
}

// Begin is called before a resource acts. The first call asks what passes.
func (j *Judge) Begin(ctx context.Context) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.askBefore(ctx)
	j.isFresh = false
}

func (j *Judge) askBefore(ctx context.Context) {
	if j.before != nil {
		return
	}
	j.before = map[string]bool{}
	j.answers, j.isFresh = slices.Concat(j.askChecks(ctx, func(id string) bool { return j.last[id] }), j.readSigns(ctx)), true
	for _, a := range slices.Concat(j.answers, j.ForeseeAdmins(ctx)) {
		j.before[a.ID] = a.IsAsked && a.Err == nil && !a.IsYoung || !a.IsAsked && j.last[a.ID]
		j.remember(adminPrefix, a.Admins.Now)
		for _, u := range a.Admins.Users {
			if u.Err == nil {
				j.remember(sourcePrefix+u.Name+" ", u.Reach.ListSources())
			}
		}
	}
	j.remember(reachedPrefix, j.reached)
	j.noteReachable()
}

// Before returns what passed before the first change, by id.
func (j *Judge) Before() map[string]bool { return j.before }

// askChecks asks each check, with all of its tries where isPatient says so.
func (j *Judge) askChecks(ctx context.Context, isPatient func(id string) bool) (answers []Answer) {
	m, _ := j.Current()
	for _, c := range m.Checks {
		a, isSkipped := Answer{Check: c}, c.Spec == nil || j.Skips(c)
		for try := 1; !isSkipped; try++ {
			a.ask(ctx)
			if a.Err == nil || try >= c.Tries || !isPatient(c.ID) || !pause(ctx, c.TrySleep) {
				break
			}
		}
		answers = append(answers, a)
	}
	return answers
}

func (a *Answer) ask(ctx context.Context) {
	began := time.Now()
	a.Err = a.Spec.Read(ctx).Err
	a.IsAsked, a.Duration = ctx.Err() == nil, a.Duration+time.Since(began)
}

// readSigns reads the signs. A run that does not undo reads only those of a lock-out.
func (j *Judge) readSigns(ctx context.Context) []Answer {
	answers := j.readSignsOf(ctx, func(t model.Type) bool { return t.LocksOut && !j.HasLogin() || !t.LocksOut && j.Undoes })
	if !j.Undoes {
		return answers
	}
	_, types := j.Current()
	return j.askAccess(ctx, types, answers)
}

func (j *Judge) readSignsOf(ctx context.Context, isAsked func(model.Type) bool) (answers []Answer) {
	_, types := j.Current()
	for _, t := range types {
		if t.ReadSigns == nil || !isAsked(t) {
			continue
		}
		for _, s := range t.ReadSigns(ctx) {
			a := Answer{Check: model.Check{ID: s.ID, Patience: model.DefaultPatience, Undoes: true}, Err: s.Err, IsAsked: ctx.Err() == nil, IsSign: true, IsYoung: s.IsYoung, Account: s.Account}
			if s.IsFinal {
				a.Patience = 0
			}
			if !strings.HasPrefix(s.ID, model.CheckPrefix) {
				a.Covers = []string{s.ID}
			}
			answers = append(answers, a)
		}
	}
	return answers
}

// Ask returns the answers as the machine is now. It keeps asking what has become worse, for as long as its patience lasts.
func (j *Judge) Ask(ctx context.Context) []Answer {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.isFresh {
		return slices.Clone(j.answers)
	}
	j.answers, j.isFresh = j.askChecks(ctx, func(string) bool { return true }), true
	if j.before != nil {
		j.answers = append(j.answers, j.readSigns(ctx)...)
		j.wait(ctx)
	}
	return slices.Clone(j.answers)
}

// wait asks again each second while an answer is worse and has patience left.
func (j *Judge) wait(ctx context.Context) {
	began := time.Now()
	for round := 0; j.Undoes; round++ {
		worse := slices.DeleteFunc(slices.Clone(j.answers), func(a Answer) bool { return !j.IsWorse(a) || !a.Undoes || !j.isUndone && !j.MayUndo(a.Covers) })
		slices.SortStableFunc(worse, func(a, b Answer) int { return cmp.Compare(b.Patience, a.Patience) })
		waits := slices.IndexFunc(worse, func(a Answer) bool {
			return time.Since(began) < a.Patience && (j.isUndone || !slices.ContainsFunc(worse, a.coversFailed))
		})
		if waits < 0 {
			return
		}
		if round == 0 && !j.isUndone {
			j.Inform(worse[waits].ID + " passed before this run, and fails now: asking again for " + worse[waits].Patience.String())
		}
		if !pause(ctx, min(time.Second, worse[waits].Patience)) {
			return
		}
		j.askWorse(ctx)
	}
}

// coversFailed reports whether a check covers the service of another answer, and that has failed for good.
func (a *Answer) coversFailed(other Answer) bool {
	hasFailed := other.IsSign && other.Covers != nil && other.Patience == 0
	return hasFailed && !a.IsSign && (a.Covers == nil || slices.Contains(a.Covers, other.ID))
}

func (j *Judge) askWorse(ctx context.Context) {
	signs := sync.OnceValue(func() []Answer { return j.readSigns(ctx) })
	for i := range j.answers {
		switch a := &j.answers[i]; {
		case !j.IsWorse(*a):
		case !a.IsSign:
			a.ask(ctx)
		default:
			if at := slices.IndexFunc(signs(), func(s Answer) bool { return s.ID == a.ID }); at >= 0 {
				*a = signs()[at]
			}
		}
	}
}

// Expire says that the checks have changed since the last answers.
func (j *Judge) Expire() { j.isFresh = false }

// AskAgain returns new answers, after an undo.
func (j *Judge) AskAgain(ctx context.Context) []Answer {
	j.isFresh, j.isUndone = false, true
	return j.Ask(ctx)
}

// IsWorse reports whether something passed before the run's first change, and fails now.
func (j *Judge) IsWorse(a Answer) bool { return a.IsAsked && a.Err != nil && j.before[a.ID] }

// FindObjection returns the id of the answer that keeps a late removal from acting, or "": one that is worse,
// or a check that has never passed.
func (j *Judge) FindObjection(ctx context.Context) string {
	j.mu.Lock()
	if !j.IsPlan {
		j.askBefore(ctx)
	}
	j.mu.Unlock()
	for _, a := range j.Ask(ctx) {
		if a.ID == model.CheckPort { // the refresh of sshd may follow the removals
			continue
		}
		_, hasPassed := j.last[a.ID]
		if j.IsWorse(a) && (j.Undoes || !a.IsSign) || !a.IsSign && a.IsAsked && a.Err != nil && !hasPassed {
			return a.ID
		}
	}
	return ""
}

// Encode returns Options.Last for the next run, or nil.
func (j *Judge) Encode() []byte {
	last := map[string]bool{}
	for _, a := range j.answers {
		passed, hasPassed := j.last[a.ID]
		if a.IsAsked {
			passed = a.Err == nil
		}
		if !a.IsSign && (passed || hasPassed || j.before[a.ID]) {
			last[a.ID] = passed
		}
	}
	if len(last) == 0 {
		return nil
	}
	text, _ := json.Marshal(last) // it has only booleans
	return text
}

// pause reports whether it has waited to the end.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
