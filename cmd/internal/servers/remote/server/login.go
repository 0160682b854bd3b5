package server

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/sshd"
	"github.com/settle-cm/settle/model"
)

// Login has the controller test a fresh ssh login, in case the run broke ssh access. While the run lasts, a new login can
// take over the Link through a Unix socket.
type Login struct {
	link     *Link
	home     string
	watched  wire.Watched
	listener net.Listener // nil before Prove
	rejoined chan struct{}
	notes    []string
	isAsking bool // Confirm is still waiting for a reply
	isLost   bool // the run broke the ssh login
	isGone   bool // the last wait for the controller timed out
	hasMoved bool
	nextUser string

	arming  sync.Mutex
	isArmed bool
}

// Login returns the tester for the controller's ssh login.
func (g *Guest) Login() *Login { return g.login }

// User returns the account that has logged in.
func (l *Login) User() string {
	caller := state.DescribeProcess("", time.Time{}, nil)
	return cmp.Or(caller.Admin, caller.User)
}

// HasMoved reports whether the run was confirmed through a different login (--next-login).
func (l *Login) HasMoved() bool { return l.hasMoved }

// NextUser returns the account of the new login if HasMoved is true, or "".
func (l *Login) NextUser() string { return l.nextUser }

func (l *Login) place() place { return placeOf(l.home, l.watched.Run) }

// Prove starts heartbeats, and has the controller test a fresh login before the first change.
func (l *Login) Prove(ctx context.Context, q lockout.LoginQuery) (err error) {
	w := &l.watched
	w.Run, w.StateDir, w.Identity, w.User, w.IsRoot = q.Run, q.StateDir, q.Identity, l.User(), os.Geteuid() == 0
	sweepPlaces(l.home)
	l.listener, err = l.place().listen()
	if err != nil {
		return fmt.Errorf("the login is not checked after this run: %w", err)
	}
	go l.link.current.Load().beat(w.Beat)
	go l.accept()
	answer, _ := l.link.ask(ctx, wire.Message{Login: &wire.LoginQuestion{Watched: *w, IsBefore: true}})
	if err := l.take(answer.Login); err != nil { // no reply is not an error: the login test matters most without a controller
		return fmt.Errorf("the login is not checked after this run, because a new one fails already: %w", err)
	}
	return nil
}

func (l *Login) take(v *wire.LoginAnswer) error {
	if v != nil && v.HasMoved {
		l.hasMoved, l.nextUser = true, v.User
	}
	switch {
	case v == nil:
	case v.Error != "":
		return errors.New(v.Error)
	case v.Note != "":
		l.notes = append(l.notes, v.Note)
	}
	return nil
}

// accept switches the Link to each new connection on the socket.
func (l *Login) accept() {
	for {
		conn, err := l.listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			in := bufio.NewReader(conn)
			if _, err := in.Peek(1); err != nil { // only a liveness probe from isRunning
				return
			}
			c := l.link.newLine(in, conn)
			l.link.current.Swap(c).drop()
			notify(l.rejoined)
			c.beat(l.watched.Beat)
		}()
	}
}

// Guard starts a timer that rolls back the run if the run is killed.
func (l *Login) Guard(context.Context) error {
	l.arming.Lock()
	defer l.arming.Unlock()
	if l.isArmed || !l.watched.IsRoot || !hasSystemd() {
		return nil
	}
	if err := l.place().arm(l.watched); err != nil {
		l.place().disarm()
		return fmt.Errorf("set a timer that undoes this run if it is killed: %w", err)
	}
	l.isArmed = true
	return nil
}

func (l *Login) disarm() {
	l.arming.Lock()
	defer l.arming.Unlock()
	if l.isArmed {
		l.place().disarm()
	}
	l.isArmed = false
}

// Confirm has the controller test a fresh login. If a rollback did not restore a broken login, it reloads sshd and tries
// again.
func (l *Login) Confirm(ctx context.Context, q lockout.LoginQuery) error {
	err := l.awaitAnswer(ctx, q)
	if !q.IsUndone {
		l.isLost = err != nil
		return err
	}
	if err == nil || ctx.Err() != nil || !l.isLost || !l.isArmed {
		return err
	}
	if sshd.Reload() != nil {
		return err
	}
	l.notes = append(l.notes, "no new login came after the undo, so settle has reloaded sshd")
	return l.awaitAnswer(ctx, q)
}

// TryNext tests the --next-login during the run. It returns the account name, or "" if that login does not work yet.
func (l *Login) TryNext(ctx context.Context) string {
	answer, _ := l.link.ask(ctx, wire.Message{Login: &wire.LoginQuestion{Watched: l.watched, IsTrial: true}})
	if answer.Login == nil || !answer.Login.HasMoved {
		return ""
	}
	return answer.Login.User
}

// awaitAnswer waits for the result of the controller's login test: indefinitely while connected, and for a limited time
// after a disconnect.
func (l *Login) awaitAnswer(ctx context.Context, q lockout.LoginQuery) error {
	wait := l.watched.Beat.Wait()
	if q.IsUndone { // already rolled back, so the result changes nothing
		wait = l.watched.Beat.Silence()
	}
	l.isAsking = !q.IsUndone
	for {
		answer, _ := l.link.ask(ctx, wire.Message{Login: &wire.LoginQuestion{Watched: l.watched, MayClose: q.MayClose, IsUndone: q.IsUndone}})
		if answer.Login != nil {
			l.isAsking, l.isGone = false, false
			return l.take(answer.Login)
		}
		if l.isGone && q.IsFinal { // another wait would only keep the state locked
			return lockout.ErrNotAsked
		}
		if l.isArmed && !q.IsUndone {
			_ = l.place().store(deadline{l.watched, time.Now().Add(wait)}) // on failure, the timer sets a later deadline
		}
		select {
		case <-l.rejoined:
			continue
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(wait):
		}
		l.isAsking, l.isGone = false, true
		if !q.MayClose && !q.IsUndone {
			return l.take(&wire.LoginAnswer{Note: "no new login has confirmed the run, which is not undone: it has changed nothing that can close a login"})
		}
		return fmt.Errorf("the connection was lost, and no new login came within %s", wait)
	}
}

// finish cleans up, and reports whether to send the report now. If a local signal ended the run, as at shutdown, the
// rollback timer stays armed until the controller logs in again.
func (l *Login) finish(report *model.Report, isSignalled bool) bool {
	if l.listener == nil {
		return true
	}
	_ = l.listener.Close()
	switch {
	case l.isArmed && isSignalled && !l.link.signalled.Load():
		return false
	case l.isArmed && l.isAsking: // keep the timer, so that an early Ctrl-C cannot lock the user out
		l.notes = append(l.notes, fmt.Sprintf("no new login has confirmed the run: the host undoes it in %s, unless you apply again", l.watched.Beat.Wait()))
	default:
		l.disarm()
		l.place().remove()
	}
	for _, note := range l.notes {
		report.Warnings = append(report.Warnings, model.Problem{ID: model.CheckLogin, Note: true, Message: note})
	}
	return true
}

// place is the directory that contains a run's reconnect socket and rollback deadline.
type place string

const placePrefix = "login-"

func placeOf(home, runID string) place {
	return place(filepath.Join(home, placePrefix+filepath.Base(runID)))
}

func (p place) file(name string) string { return filepath.Join(string(p), name) }

func (p place) remove() { _ = os.RemoveAll(string(p)) } // a later run removes any leftovers

// address returns a path to the socket that fits the limit of about 100 bytes for Unix socket addresses.
func (p place) address() (address string, done func()) {
	const longest = 100
	if len(p.file("socket")) <= longest {
		return p.file("socket"), func() {}
	}
	dir, _ := os.Open(string(p)) // on failure, using the address fails too
	return fmt.Sprintf("/proc/self/fd/%d/socket", dir.Fd()), func() { _ = dir.Close() }
}

func (p place) listen() (net.Listener, error) {
	if err := os.Mkdir(string(p), 0o700); err != nil {
		return nil, err
	}
	address, done := p.address()
	defer done()
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Name: address})
	if err != nil {
		p.remove()
		return nil, err
	}
	listener.SetUnlinkOnClose(false)
	return listener, nil
}

// dial connects to the run's socket. It returns nil if the run has ended.
func (p place) dial() net.Conn {
	address, done := p.address()
	defer done()
	conn, _ := net.DialTimeout("unix", address, time.Minute) //nolint:noctx // a local socket answers at once
	return conn
}

func (p place) isRunning() bool {
	conn := p.dial()
	if conn != nil {
		_ = conn.Close()
	}
	return conn != nil
}

// sweepPlaces removes the login- directories of killed runs that have no rollback deadline.
func sweepPlaces(home string) {
	sockets, _ := filepath.Glob(filepath.Join(home, placePrefix+"*", "socket")) // on a bad pattern, nothing is removed
	for _, socket := range sockets {
		if p := place(filepath.Dir(socket)); readOrNil(p.file("deadline")) == nil && !p.isRunning() {
			p.remove()
		}
	}
}
