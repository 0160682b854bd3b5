package verdict

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// Answer is the answer of a check or a sign.
type Answer struct {
	model.Check
	Err      error
	IsAsked  bool
	IsSign   bool
	IsYoung  bool
	Account  string    // as in model.Sign
	Started  time.Time // as in model.Sign
	Duration time.Duration

	Former       model.CheckStatus // the answer of the former form of an edited check that fails
	Admins       Admins            // only for model.CheckAdmin
	IsOfFirewall bool              // only for model.CheckPort: Err is that of a firewall
}

// NewSign returns the answer of a sign that was just read.
func NewSign(ctx context.Context, s model.Sign) Answer {
	a := Answer{
		Check: model.Check{ID: s.ID, Patience: model.DefaultPatience, Undoes: true},
		Err:   s.Err, IsAsked: ctx.Err() == nil, IsSign: true, IsYoung: s.IsYoung, Account: s.Account, Started: s.Started,
	}
	if s.IsFinal {
		a.Patience = 0
	}
	if !strings.HasPrefix(s.ID, model.CheckPrefix) {
		a.Covers = []string{s.ID}
	}
	return a
}

// ask asks a check until it has as many good answers in a row as it needs, or a bad one.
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

// IsOfAccess reports whether a failure is a lock-out.
func (a *Answer) IsOfAccess() bool { return a.Account != "" || a.ID == model.CheckAdmin }

// DescribeLockOut returns the message for a failed answer with an account.
func (a *Answer) DescribeLockOut() string {
	return a.Account + " had access before this run, and has lost it: " + a.Err.Error()
}
