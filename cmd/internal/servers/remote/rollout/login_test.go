package rollout

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/providers/proc"
)

const (
	denied = "Permission denied (publickey)."
	advice = "; if the run is meant to move the login, give --next-login and --again"
)

// ask has a host ask for a new login, and compares the answer and the logins that settle has tried.
func ask(t *testing.T, r *Run, q wire.LoginQuestion, want wire.LoginAnswer, logins string) {
	t.Helper()
	connect(t, r, "true")
	q.Boot = proc.BootID()
	if got := r.judge(t.Context(), 0, q); *got != want {
		t.Errorf("got %+v, want %+v", *got, want)
	}
	if got := readWords(r, "logins"); got != logins {
		t.Errorf("the logins are %q, want %q", got, logins)
	}
}

func TestTheLoginAfterARun(t *testing.T) {
	const patient = wire.Beat(250 * time.Millisecond) // without a beat, settle tries once
	before, trial, undone := wire.LoginQuestion{IsBefore: true}, wire.LoginQuestion{IsTrial: true}, wire.LoginQuestion{IsUndone: true}
	moved := wire.LoginAnswer{HasMoved: true, User: "ana"}
	for _, c := range []struct {
		name, host, next string
		q                wire.LoginQuestion
		beat             wire.Beat
		want             wire.LoginAnswer
		logins           string
	}{
		{name: "settle opens a new connection", host: "web1", logins: "web1"},
		{name: "the undo begins at once if sshd refuses", host: "denied", beat: patient, want: wire.LoginAnswer{Error: "Permission denied (publickey)" + advice}, logins: "denied"},
		{name: "if the host does not answer, settle retries", host: "late", beat: patient, logins: "late late"},
		{name: "without an answer in time, the run is undone", host: "down", want: wire.LoginAnswer{Error: "Connection refused" + advice}, logins: "down"},
		{name: "before the first change, settle tests nothing", host: "web1", q: before},
		{name: "if ssh shares connections, settle tests a new one first", host: "shared", q: before, logins: "shared"},
		{name: "--next-login gives only the parts that change", host: "web1", next: "ana@", want: moved, logins: "ana@web1"},
		{
			name: "if the old login still works, settle keeps the changes", host: "web1", next: "denied@", logins: "denied@web1 web1",
			want: wire.LoginAnswer{Note: "the next login fails, and the present one still works: " + denied},
		},
		{name: "if both fail, the run is undone", host: "denied", next: "down", want: wire.LoginAnswer{Error: "Connection refused"}, logins: "down denied"},
		{
			name: "give --ask-sudo if sudo needs a password", host: "denied", next: "nosudo", logins: "nosudo denied",
			want: wire.LoginAnswer{Error: "start a shell: sudo: a password is required; the next login needs sudo: grant it, or give --ask-sudo for its password, and apply --again"},
		},
		{
			name: "the message of the day is not the reason for a refused session", host: "nosession", logins: "nosession",
			want: wire.LoginAnswer{Error: "start a shell: PAM or /etc/nologin refuses the session; see sshd's log on the host" + advice},
		},
		{name: "a trial finds that the next login works", host: "web1", next: "ana@", q: trial, want: moved, logins: "ana@web1"},
		{name: "a trial asks only the next login", host: "web1", next: "denied@", q: trial, want: wire.LoginAnswer{Error: denied}, logins: "denied@web1"},
		{name: "after an undo either login will do", host: "denied@web1", next: "ana@", q: undone, logins: "denied@web1 ana@web1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRun(t, c.host)
			r.Hosts[0].Next = c.next
			r.Dialer.Beat = c.beat
			ask(t, r, c.q, c.want, c.logins)
		})
	}
}

func TestOnATerminalSettleAsksBeforeTheUndo(t *testing.T) {
	undo := wire.LoginAnswer{Error: denied}
	for _, c := range []struct {
		name    string
		answers []string
		want    wire.LoginAnswer
		logins  string
	}{
		{"undo", []string{"undo"}, undo, "denied@web1"},
		{"the default is undo", []string{"", "keep"}, undo, "denied@web1"},
		{"keep", []string{"k"}, wire.LoginAnswer{Note: "the run is not undone, although a new login fails: " + denied}, "denied@web1"},
		{"retry", []string{"retry", "u"}, undo, "denied@web1 denied@web1"},
		{"another login", []string{"ana@"}, wire.LoginAnswer{HasMoved: true, User: "ana"}, "denied@web1 ana@web1"},
		{"what is no login is not tried", []string{"-x y"}, undo, "denied@web1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRun(t, "denied@web1")
			left := c.answers
			r.Ask = func(context.Context, string) (string, error) {
				if len(left) == 0 {
					return "", io.EOF
				}
				answer := left[0]
				left = left[1:]
				return answer, nil
			}
			ask(t, r, wire.LoginQuestion{}, c.want, c.logins)
		})
	}
}

func TestSettleSkipsTheLoginCheckIfNoNewConnectionWorksBeforeTheRun(t *testing.T) {
	r := newRun(t, "denied@shared")
	ask(t, r, wire.LoginQuestion{IsBefore: true}, wire.LoginAnswer{Error: denied}, "denied@shared")
	if r.session(0).watch != nil {
		t.Error("settle would still log in anew after a lost connection")
	}
}

func TestAfterCtrlCTheHostGetsNoAnswer(t *testing.T) {
	r := newRun(t, "web1")
	connect(t, r, "true")
	if got := r.judge(interrupted(t), 0, wire.LoginQuestion{}); got != nil {
		t.Errorf("got %+v", *got)
	}
}

func TestTheNextLoginOfARunOfRootNeedsSudo(t *testing.T) {
	for isRoot, want := range map[bool]string{true: "true", false: ""} {
		first := hosts.Login{Address: "web1", Next: "ana@"}
		w := watch{IsRoot: isRoot, logins: []hosts.Login{first}}
		w.move(first)
		if got := w.next(); got.Sudo != want || got.User != "ana" {
			t.Errorf("root is %t: got %+v", isRoot, got)
		}
	}
}
