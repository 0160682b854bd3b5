package rollout

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

func TestAHostThatDoesNotReboot(t *testing.T) {
	for _, c := range []struct {
		name    string
		timeout time.Duration
		want    string
	}{
		{"it fails after --reboot-timeout", time.Millisecond, "the host is not back 1ms after the reboot of exec#reboot (--reboot-timeout): the host has not rebooted"},
		{"with --reboot-timeout 0 settle does not wait", 0, "<nil>"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRun(t, "web1")
			r.RebootTimeout = c.timeout
			connect(t, r, "true").reboot = wire.Reboot{ID: "exec#reboot", Boot: "1"}
			result, err := r.outlast(t.Context(), 0, client.Result{}, nil)
			if fmt.Sprint(err) != c.want || len(result.Report.Warnings) > 0 {
				t.Errorf("got %v, with the notes %v", err, result.Report.Warnings)
			}
		})
	}
}

func TestAfterARebootSettleUsesTheNextLogin(t *testing.T) {
	r := newRun(t, "web1")
	r.RebootTimeout = time.Millisecond
	s := connect(t, r, "true")
	s.reboot = wire.Reboot{ID: "exec#reboot", Boot: "1"}
	s.watch = &watch{confirmed: hosts.Login{Address: "web1", User: "ana"}}
	if _, err := r.outlast(t.Context(), 0, client.Result{}, nil); !strings.Contains(fmt.Sprint(err), "is not back") || r.Hosts[0].User != "ana" {
		t.Errorf("got %+v, %v", r.Hosts[0].Login, err)
	}
}

func TestTheFinalReportCoversTheRunsBeforeAReboot(t *testing.T) {
	file, reboot := newResource("file#a", model.Changed), newResource("exec#reboot", model.Changed)
	stable, first := newResource("file#b", model.Stable), newResource("exec#first", model.Changed)
	for _, c := range []struct {
		name     string
		events   []model.ResourceReport
		reported []model.ResourceReport
		earlier  *runinfo.Earlier
		want     []model.ResourceReport
	}{
		{name: "it has the changes of the report", reported: []model.ResourceReport{file, stable, reboot}, want: []model.ResourceReport{file, reboot}},
		{name: "without a report it has those of the events, and the reboot", events: []model.ResourceReport{file, stable}, want: []model.ResourceReport{file, reboot}},
		{name: "it has those before an earlier reboot", reported: []model.ResourceReport{reboot}, earlier: &runinfo.Earlier{Changed: []model.ResourceReport{first}}, want: []model.ResourceReport{reboot, first}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := &session{reboot: wire.Reboot{ID: reboot.ID}}
			s.remember(runinfo.Event{Type: runinfo.EventRunStarted, Run: "run1"})
			for i := range c.events {
				s.remember(runinfo.Event{Type: runinfo.EventResourceFinished, Resource: &c.events[i]})
			}
			got := describePart(s, newReport("apply", exit.OK, c.reported...), c.earlier)
			isSame := func(a, b model.ResourceReport) bool { return a.ID == b.ID && a.Output == b.Output }
			if got.Run != "run1" || !slices.EqualFunc(got.Changed, c.want, isSame) {
				t.Errorf("got %+v, want %q", got, listStatuses(c.want))
			}
		})
	}
}

func TestAfterARebootConfirmAppliesOnlyThePlan(t *testing.T) {
	for status, isRefused := range map[model.Status]bool{model.Stable: false, model.WouldRun: true, model.WouldRefresh: true, model.MayRun: true} {
		plan := newReport("plan", exit.OK, newResource("file#shown", model.WouldRun), newResource("file#new", status))
		if err := checkPlanned(&plan, []string{"file#shown"}); (err != nil) != isRefused {
			t.Errorf("%v: got %v", status, err)
		}
	}
}

func TestARefreshIsNotRepeatedAfterAReboot(t *testing.T) {
	for earlier, want := range map[*runinfo.Earlier]string{nil: "[apply --refresh=exec#a]", {}: "[apply]"} {
		request := &wire.Request{Args: []string{"apply", "--refresh=exec#a"}}
		newRun(t, "web1").completeRequest(0, request, earlier)
		if got := fmt.Sprint(request.Args); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
