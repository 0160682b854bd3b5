package rollout

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/model"
)

func TestOutcomeOfAHost(t *testing.T) {
	const afterCtrlC = 130
	at := func(stage client.Stage) error { return &client.Error{Stage: stage, Message: "why"} }
	for _, c := range []struct {
		name       string
		ctx        context.Context
		reported   int
		err        error
		code       int
		connection string
		want       string
	}{
		{name: "a report has its exit code", ctx: t.Context(), reported: exit.Stale, code: exit.Stale},
		{name: "a signal on a host is a failure of that host", ctx: t.Context(), reported: afterCtrlC, code: exit.Failed},
		{name: "Ctrl-C interrupts the runs on all hosts", ctx: interrupted(t), reported: afterCtrlC, code: afterCtrlC},
		{name: "an unreachable host exits 75", ctx: t.Context(), err: at(client.Unreachable), code: exit.Later, connection: runinfo.Unreachable, want: "unreachable: why"},
		{
			name: "if the connection breaks, the run continues on the host", ctx: interrupted(t), err: at(client.Broken),
			code: exit.Later, connection: runinfo.Broken, want: "the connection broke, and a run that has begun goes on without it: why",
		},
		{name: "a host on which settle cannot work has failed", ctx: t.Context(), err: at(client.Unusable), code: exit.Failed, want: "why"},
		{name: "an error on the admin's machine fails the host", ctx: t.Context(), err: errors.New("why"), code: exit.Failed, want: "why"},
		{name: "a login that Ctrl-C ends is not unreachable", ctx: interrupted(t), err: at(client.Unreachable), code: exit.Later, want: "not started: interrupted"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := newRun(t, "web1").outcome(c.ctx, 0, &model.Report{ExitCode: c.reported}, c.err)
			if o.ExitCode != c.code || o.Connection != c.connection {
				t.Errorf("got %d %q, want %d %q", o.ExitCode, o.Connection, c.code, c.connection)
			}
			if o.Host != "web1" || o.Error != c.want {
				t.Errorf("got %s: %q, want %q", o.Host, o.Error, c.want)
			}
		})
	}
}

func TestAReportNamesTheAdminsFilesAndHasNoImpossibleValue(t *testing.T) {
	r := newRun(t, "web1")
	resource := newResource("file#a", model.Changed)
	resource.File = "a.yaml"
	resource.DurationMS = -1
	report := newReport("other", exit.OK, resource)
	report.Started = time.Date(12000, 1, 1, 0, 0, 0, 0, time.UTC)
	r.adopt(t.Context(), &report)
	if report.Mode != "apply" || !report.Started.IsZero() {
		t.Errorf("the report is of %s at %s", report.Mode, report.Started)
	}
	if o := report.Resources[0]; o.File != "site/a.yaml" || o.DurationMS != 0 {
		t.Errorf("the resource is %+v", o)
	}
	e := r.adoptEvent(runinfo.Event{Manifest: "settle.yaml", Resource: &resource})
	if e.Manifest != "site/settle.yaml" || e.Resource.File != "site/a.yaml" {
		t.Errorf("the event names %s and %s", e.Manifest, e.Resource.File)
	}
}

func TestEndingOfAllHosts(t *testing.T) {
	good := runinfo.HostRun{Undo: &model.UndoReport{}}
	away := runinfo.HostRun{ExitCode: exit.Later, Connection: runinfo.Unreachable}
	undone := runinfo.HostRun{ExitCode: exit.Failed, Undo: &model.UndoReport{}}
	denied := runinfo.HostRun{ExitCode: exit.Denied}
	busy := runinfo.HostRun{ExitCode: exit.Later, Error: "locked"}
	busy.State.Dir = "/var/lib/settle/shop"
	for _, c := range []struct {
		name  string
		hosts []runinfo.HostRun
		code  int
		topic string
	}{
		{"settle exits 1 if a host has failed", []runinfo.HostRun{undone, away}, exit.Failed, "undo-guide"},
		{"settle exits 75 if no host has failed, but one was unreachable", []runinfo.HostRun{good, away}, exit.Later, "ssh"},
		{"a host that lacks rights leads to --sudo", []runinfo.HostRun{denied}, exit.Denied, "ssh"},
		{"a busy host leads to the daily commands", []runinfo.HostRun{busy}, exit.Later, "daily"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := Ending(c.hosts).Refused; got.Code != c.code || got.Topic != c.topic {
				t.Errorf("got %d %s, want %d %s", got.Code, got.Topic, c.code, c.topic)
			}
		})
	}
}
