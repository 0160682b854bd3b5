package rollout

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// watch is the controller's state for testing that ssh login to a host still works after a run.
type watch struct {
	wire.Watched
	config    client.Config
	logins    []hosts.Login // the original login, then the --next-login if there is one
	confirmed hosts.Login   // the last login that worked
}

func (w *watch) next() hosts.Login { return w.logins[len(w.logins)-1] }

// moves reports whether the next login has a different address, user or port than the original.
func (w *watch) moves() bool {
	first, next := w.logins[0], w.next()
	return first.Address != next.Address || first.User != next.User || first.Port != next.Port
}

// asOwner enables sudo in login if the run is as root, so that the login can access the run's files.
func (w *watch) asOwner(login hosts.Login) hosts.Login {
	if w.IsRoot {
		login.Sudo = "true"
	}
	return login
}

// move sets the next login from first.Next. If the run is as root, that login must reach root too, or root access could be
// lost.
func (w *watch) move(first hosts.Login) {
	w.logins = append(w.logins[:1], w.asOwner(w.config.Move(first)))
}

// judge handles a host's request to test a fresh ssh login. It returns nil if ctx is canceled.
func (r *Run) judge(ctx context.Context, n int, q wire.LoginQuestion) *wire.LoginAnswer {
	s, first := r.session(n), r.Hosts[n].Login
	if s.watch == nil {
		s.watch = &watch{Watched: q.Watched, config: r.Dialer.ReadConfig(ctx, first), logins: []hosts.Login{first}, confirmed: first}
		if first.Next != "" {
			s.watch.move(first)
		}
	}
	var v wire.LoginAnswer
	var failure *client.Error
	switch w := s.watch; {
	case q.IsBefore && w.config.MayShare():
		failure = r.probe(ctx, n, 0, first)
	case q.IsBefore:
	case q.IsTrial:
		_ = model.Sleep(ctx, r.Dialer.Beat.Pause()/2) // sshd may be in the middle of a reload
		if failure = r.probe(ctx, n, 0, w.next()); failure == nil {
			v = r.describeMove(ctx, w)
		}
	case q.IsUndone:
		failure = r.probe(ctx, n, r.Dialer.Beat.Silence(), w.logins...)
	default:
		v = r.confirm(ctx, n, q)
	}
	if failure != nil {
		v.Error = failure.Message
	}
	if failure != nil && q.IsBefore { // login failed before any change, so the host skips the login test
		s.watch = nil
	}
	if ctx.Err() != nil {
		return nil
	}
	return &v
}

// confirm tests the next login after the run's changes. If that fails in an interactive run, it prompts the user.
func (r *Run) confirm(ctx context.Context, n int, q wire.LoginQuestion) wire.LoginAnswer {
	w, beat := r.session(n).watch, r.Dialer.Beat
	if q.MayClose {
		_ = model.Sleep(ctx, beat.Pause()/2) // sshd may still be listening on its old port
	}
	failure := r.probe(ctx, n, beat.Silence(), w.next())
	if failure != nil && len(w.logins) > 1 && r.probe(ctx, n, 0, w.logins[0]) == nil {
		return wire.LoginAnswer{Note: "the next login fails, and the present one still works: " + failure.Message}
	}
	for failure != nil && r.Ask != nil {
		answer, err := r.Ask(ctx, fmt.Sprintf("%s: a new login fails: %s\nType undo, keep, retry, or another login as [USER@][HOST][:PORT] [undo] ", r.Hosts[n].Name, failure.Message))
		other := w.logins[0]
		switch other.Next = strings.TrimSpace(answer); {
		case err != nil || slices.Contains([]string{"", "u", "undo"}, other.Next):
			return wire.LoginAnswer{Error: failure.Message}
		case slices.Contains([]string{"k", "keep"}, other.Next):
			return wire.LoginAnswer{Note: "the run is not undone, although a new login fails: " + failure.Message}
		case other.Next == "r" || other.Next == "retry":
			failure = r.probe(ctx, n, 0, w.next())
		case hosts.CheckNext(model.Pos{}, other.Next) == nil:
			w.move(other)
			failure = r.probe(ctx, n, 0, w.next())
		}
	}
	if failure == nil {
		return r.describeMove(ctx, w)
	}
	return wire.LoginAnswer{Error: strings.TrimSuffix(failure.Message, ".") + r.advise(w, failure)}
}

// describeMove builds the answer for a successful login test. It reads the user from the ssh configuration, which may
// supply it.
func (r *Run) describeMove(ctx context.Context, w *watch) wire.LoginAnswer {
	if !w.moves() {
		return wire.LoginAnswer{}
	}
	return wire.LoginAnswer{HasMoved: true, User: r.Dialer.ReadConfig(ctx, w.next())["user"]}
}

// advise returns a hint to append to the error message of a failed login.
func (r *Run) advise(w *watch, failure *client.Error) string {
	switch {
	case len(w.logins) == 1:
		return "; if the run is meant to move the login, give --next-login and --again"
	case r.Dialer.PasswordFor(w.next()) == nil && failure.IsOfSudo():
		return "; the next login needs sudo: grant it, or give --ask-sudo for its password, and apply --again"
	}
	return ""
}

// probe tries the logins until one works. It retries an unreachable host for the duration patience, but never retries a
// refused login.
func (r *Run) probe(ctx context.Context, n int, patience time.Duration, logins ...hosts.Login) (failure *client.Error) {
	w, end := r.session(n).watch, time.Now().Add(patience)
	for wait := r.Dialer.Beat.Pause(); ; wait = r.Dialer.Beat.Pace() {
		began := time.Now()
		var unreached []hosts.Login
		for _, login := range logins {
			failure = r.Dialer.Probe(ctx, login, w.Boot)
			if failure == nil {
				w.confirmed = login
				return nil
			}
			if !failure.IsRefusal() {
				unreached = append(unreached, login)
			}
			failure.Message = r.Hosts[n].Redact(failure.Message) // the message ends up in the report
		}
		logins = unreached
		if len(logins) == 0 || !began.Before(end) {
			return failure
		}
		if wait == r.Dialer.Beat.Pace() {
			r.Show.Log(n, "waiting for a new login: "+failure.Message)
		}
		if model.Sleep(ctx, wait-time.Since(began)) != nil {
			return failure
		}
	}
}

// rejoin reconnects and resumes following the run if the connection broke before the report. It does so only if the host
// requested login tests.
func (r *Run) rejoin(ctx context.Context, n int, result client.Result, err error) (client.Result, error) {
	const mostLosses = 20
	s := r.session(n)
	for losses := 0; err != nil && s.watch != nil && s.reboot.Boot == "" && ctx.Err() == nil && losses < mostLosses; losses++ {
		r.Show.Log(n, "the connection broke, logging in anew: "+err.Error())
		s.Close()
		opened, failure := r.reconnect(ctx, n, s.watch)
		if failure != nil {
			return client.Result{}, &client.Error{Stage: client.Broken, Said: failure.Said, Message: strings.TrimSuffix(failure.Message, ".") + "; the host undoes a run that may have closed the login"}
		}
		r.mu.Lock()
		s.Session = opened
		r.mu.Unlock()
		result, err = s.Rejoin(s.watch.Watched, s.partner)
	}
	return result, err
}

// reconnect tries the run's logins, long enough for the host to roll back the run several times over. A refused login is
// retried only once, after the host has had time to roll back.
//
// With the default heartbeat, a connection counts as lost after 30 seconds of silence. reconnect then tries the next and
// the previous login every 15 seconds for 10 minutes, and repeats a refused login after 3 minutes.
func (r *Run) reconnect(ctx context.Context, n int, w *watch) (opened *client.Session, failure *client.Error) {
	beat := r.Dialer.Beat
	undone, end := 2*beat.Silence()+beat.Wait(), time.Now().Add(5*beat.Wait())
	refused, refusals := make([]time.Time, len(w.logins)), make([]int, len(w.logins))
	for slices.Min(refusals) < 2 && time.Now().Before(end) {
		began := time.Now()
		for i, login := range slices.Backward(w.logins) {
			if refusals[i] == 2 || time.Since(refused[i]) < undone {
				continue
			}
			opened, failure = r.Dialer.Reconnect(ctx, w.asOwner(login))
			if failure == nil {
				return opened, nil
			}
			if failure.IsRefusal() {
				refused[i], refusals[i] = time.Now(), refusals[i]+1
				r.Show.Log(n, "a new login is refused: "+failure.Message)
			}
		}
		if model.Sleep(ctx, beat.Pace()-time.Since(began)) != nil {
			break
		}
	}
	return nil, failure
}
