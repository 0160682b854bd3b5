package rollout

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
)

// newRun returns an apply on some hosts, which testdata/ssh reaches. Commands and hooks run in Hooks.Dir.
func newRun(t *testing.T, names ...string) *Run {
	t.Helper()
	inventory, err := hosts.FromNames("--ssh", names)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	o := publish.Options{Out: terminal.NewStream(io.Discard), Err: terminal.NewConsole(io.Discard, terminal.Options{Color: "never"}), CI: "none"}
	r := &Run{
		Hosts:  inventory.Hosts,
		Dialer: &client.Dialer{Command: posix.Join([]string{"sh", "testdata/ssh", dir})},
		Show:   publish.NewHosts(o, names),
		Blank:  func() model.Report { return model.Report{Mode: "apply", Manifest: "site/settle.yaml"} },
		Locate: func(file string) string { return "site/" + file },
		Hooks:  Hooks{Dir: dir},

		sessions: map[int]*session{},
		drains:   make([]drain, len(names)),
	}
	t.Cleanup(r.Close)
	return r
}

// connect gives the first host a session with a shell. The first order to that host runs some shell text.
func connect(t *testing.T, r *Run, text string) *session {
	t.Helper()
	shell, err := r.Dialer.OpenShell(t.Context(), hosts.Login{Address: "first"}, text)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(r.Hooks.Dir, "logins")); err != nil {
		t.Fatal(err)
	}
	r.sessions[0] = &session{Session: shell.Session}
	return r.sessions[0]
}

// readWords returns the words in a file of Hooks.Dir, and "" without the file.
func readWords(r *Run, name string) string {
	text, _ := os.ReadFile(filepath.Join(r.Hooks.Dir, name))
	return strings.Join(strings.Fields(string(text)), " ")
}

func newResource(id string, status model.Status) model.ResourceReport {
	kind, _, _ := strings.Cut(id, "#")
	return model.ResourceReport{ID: id, Type: kind, Status: status}
}

func newReport(mode string, code int, resources ...model.ResourceReport) model.Report {
	return model.Report{Mode: mode, ExitCode: code, Resources: resources, Times: make([]model.Times, len(resources))}
}

func listStatuses(resources []model.ResourceReport) (list []string) {
	for _, o := range resources {
		list = append(list, o.ID+" "+o.Status.String())
	}
	return list
}

// interrupted returns a context after Ctrl-C.
func interrupted(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(errors.New("interrupted"))
	return ctx
}

func TestHostsThatDoNotStart(t *testing.T) {
	for _, c := range []struct {
		name    string
		ctx     context.Context
		stopped error
		code    int
		want    string
	}{
		{"if a connection variable has an error, that host fails with 65", t.Context(), errors.New("bad port"), exit.Invalid, "no login: bad port"},
		{"a vault without its password fails the host with 65", t.Context(), &vault.Locked{Err: errors.New("closed")}, exit.Invalid, "not started: closed"},
		{"after Ctrl-C no host starts", interrupted(t), errors.New("bad port"), exit.Later, "not started: interrupted"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRun(t, "web1")
			r.Hosts[0].Stopped = c.stopped
			r.Start(c.ctx, Batches{})
			if o := r.Outcomes[0]; o.ExitCode != c.code || o.Error != c.want {
				t.Errorf("got %d %q, want %d %q", o.ExitCode, o.Error, c.code, c.want)
			}
			if logins := readWords(r, "logins"); logins != "" {
				t.Errorf("settle has logged in to %s", logins)
			}
		})
	}
}

func TestOnlyAHostThatAsksStaysConnected(t *testing.T) {
	for _, asks := range []bool{true, false} {
		r := newRun(t, "web1")
		s := connect(t, r, "true")
		r.Outcomes = make([]runinfo.HostRun, 1)
		r.finish(0, runinfo.HostRun{}, asks)
		if waits := slices.Contains(r.Waiting(), 0); waits != asks || s.waits.Load() != asks {
			t.Errorf("asks is %t, and the host waits: %t", asks, waits)
		}
	}
}

func TestSignalCountsTheHostsAtWork(t *testing.T) {
	for waits, want := range map[bool]int{true: 0, false: 1} {
		r := newRun(t, "web1")
		connect(t, r, "true").waits.Store(waits)
		if got := r.Signal(2); got != want {
			t.Errorf("waits is %t: got %d, want %d", waits, got, want)
		}
	}
}

func TestRunOfACommand(t *testing.T) {
	for _, c := range []struct {
		name, host, text string
		code             int
		want             string
	}{
		{"it succeeds", "web1", "true", exit.OK, ""},
		{"settle exits 1 if the command failed", "web1", "exit 3", exit.Failed, "exit 3"},
		{"settle exits 75 if a host was unreachable", "down", "true", exit.Later, "unreachable: Connection refused"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRun(t, c.host)
			results := r.Execute(t.Context(), Batches{}, c.text)
			if o := r.Outcomes[0]; o.ExitCode != c.code || o.Error != c.want {
				t.Errorf("got %d %q, want %d %q", o.ExitCode, o.Error, c.code, c.want)
			}
			if hasStarted := results[0] != nil; hasStarted == (c.host == "down") {
				t.Errorf("the result is %v", results[0])
			}
		})
	}
}

func TestQuestionsAboutOtherMachines(t *testing.T) {
	mark := wire.Question{Mark: "m", Hosts: []string{"db1"}}
	answer := func(wire.Question) wire.Answer { return wire.Answer{Edited: checkout.Edit{File: "a"}} }
	for _, c := range []struct {
		name      string
		q         wire.Question
		answer    func(wire.Question) wire.Answer
		findLogin func(string) *hosts.Login
		edited    string
		logins    string
	}{
		{name: "another question goes to the payload", answer: answer, edited: "a"},
		{name: "a command without a manifest has no answer"},
		{name: "without an inventory nothing is known", q: mark, answer: answer},
		{name: "a name that the inventory lacks is no other machine", q: mark, findLogin: func(string) *hosts.Login { return nil }},
		{name: "an unreachable host is no other machine", q: mark, findLogin: func(string) *hosts.Login { return &hosts.Login{Address: "down"} }, logins: "down"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRun(t, "web1")
			r.FindLogin = c.findLogin
			got := r.answerMarks(t.Context(), c.answer)(c.q)
			if got.IsElsewhere || got.Edited.File != c.edited {
				t.Errorf("got %+v", got)
			}
			if logins := readWords(r, "logins"); logins != c.logins {
				t.Errorf("the logins are %q, want %q", logins, c.logins)
			}
		})
	}
}

func TestAfterCtrlCNoRequestIsSent(t *testing.T) {
	r := newRun(t, "web1")
	s := connect(t, r, "echo yes >requested")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	r.Prepare = func(context.Context, *hosts.Host, *client.Session) (*wire.Request, client.Partner, error) {
		cancel()
		return &wire.Request{}, client.Partner{}, nil
	}
	_, err := r.run(ctx, 0, s.Session, nil)
	r.Close()
	if !errors.Is(err, errNotBegun) || readWords(r, "requested") != "" {
		t.Errorf("the host has got its request: %v", err)
	}
}
