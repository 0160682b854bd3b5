package verdict

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// Answer is the result of a declared or built-in health check.
type Answer struct {
	model.Check
	Err      error
	IsAsked  bool
	IsSign   bool
	IsYoung  bool
	Account  string    // the user who is locked out if it fails
	Started  time.Time // when the service's process started, if known
	Duration time.Duration

	Former       model.CheckStatus // if an edited check fails, the result of its previous version
	Admins       Admins            // only for model.CheckAdmin
	IsOfFirewall bool              // only for model.CheckPort: a firewall caused Err
}

// NewBuiltinAnswer converts the result of a built-in health check to an Answer.
func NewBuiltinAnswer(ctx context.Context, s model.Sign) Answer {
	a := Answer{
		ID: s.ID, Patience: model.DefaultPatience, Undoes: true,
		Err: s.Err, IsAsked: ctx.Err() == nil, IsSign: true, IsYoung: s.IsYoung, Account: s.Account, Started: s.Started,
	}
	if s.IsFinal {
		a.Patience = 0
	}
	if !strings.HasPrefix(s.ID, model.CheckPrefix) {
		a.Covers = []string{s.ID}
	}
	return a
}

// ask runs the check until it has passed a.Passes times in a row, or fails once.
func (a *Answer) ask(ctx context.Context) {
	began := time.Now()
	a.Err = a.Spec.Read(ctx).Err
	for good := 1; a.Err == nil && good < a.Passes; good++ {
		if err := a.Spec.Read(ctx).Err; err != nil {
			a.Err = fmt.Errorf("after %s: %w", model.CountNoun(good, "good answer"), err)
		}
	}
	a.IsAsked = ctx.Err() == nil
	a.Duration += time.Since(began)
}

// Status returns the result as shown in a report.
func (a *Answer) Status() model.CheckStatus {
	switch {
	case !a.IsAsked:
		return model.CheckUnasked
	case a.Err != nil:
		return model.CheckFailed
	}
	return model.CheckPassed
}

// IsLockOutCheck reports whether a failure of this check means a lockout.
func (a *Answer) IsLockOutCheck() bool { return a.Account != "" || a.ID == model.CheckAdmin }

// DescribeLockOut formats the message for a failed check whose Account is set.
func (a *Answer) DescribeLockOut() string {
	return a.Account + " had access before this run, and has lost it: " + a.Err.Error()
}
