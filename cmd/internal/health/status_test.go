package health_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
)

func TestTheWordForAHostAndWhetherQuietShowsIt(t *testing.T) {
	const ok = health.HostOK
	faults := []model.Fault{{ID: "check:a"}}
	for _, c := range []struct {
		rule    string
		host    health.Status
		word    health.HostState
		isShown bool
	}{
		{"the apply has succeeded", health.Status{State: ok, Timer: &health.TimerStatus{State: health.TimerOK}, NeedsReboot: true}, ok, false},
		{"but the host has a fault", health.Status{State: ok, Faults: faults}, health.HostFaulty, true},
		{"or a failed unit", health.Status{State: ok, FailedUnits: []string{"a.service"}}, health.HostFaulty, true},
		{"a fault does not hide a failed apply", health.Status{State: health.HostFailed, ExitCode: exit.Failed, Faults: faults}, health.HostFailed, true},
		{"the address leads to a machine of another name", health.Status{State: ok, KnownAs: "db1", IsMistaken: true}, health.HostWrongMachine, true},
		{"the host has another name by now", health.Status{State: ok, KnownAs: "db1"}, ok, true},
		{"it may have missed renamed_from", health.Status{State: ok, Twin: "store"}, ok, true},
		{"other hosts read a former fact", health.Status{State: ok, DifferingFacts: []string{"address"}}, ok, true},
		{"its timer is silent", health.Status{State: ok, Timer: &health.TimerStatus{State: health.TimerSilent}}, ok, true},
	} {
		if word, isShown := c.host.DisplayState(), c.host.NeedsAttention(); word != c.word || isShown != c.isShown {
			t.Errorf("%s: got %s, and it is shown: %t", c.rule, word, isShown)
		}
	}
}

func TestTheWordForAHostAfterACheck(t *testing.T) {
	faults := []model.Fault{{ID: "alert:a"}}
	for want, host := range map[health.HostState]health.Faults{
		health.HostOK:          {Pending: faults},
		health.HostFaulty:      {ExitCode: exit.Failed, Faults: faults},
		health.HostUnknown:     {ExitCode: exit.Failed, Error: "others can write the state"},
		health.HostUnreachable: {ExitCode: exit.Later, Error: "refused"},
	} {
		if got := host.DisplayState(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAHoldNamesWhatItHolds(t *testing.T) {
	for _, c := range []struct {
		held *model.Held
		want string
	}{
		{nil, ""},
		{&model.Held{Resources: []string{"file#a"}, Worse: []string{"check:a"}}, "file#a was undone: check:a failed"},
		{&model.Held{Resources: []string{"file#a", "file#b", "file#c"}}, "file#a and 2 more were undone"},
		{&model.Held{Resources: []string{"exec#a"}, HasFailed: true}, "exec#a has failed, and is held"},
	} {
		if got := (&health.Status{Held: c.held}).DescribeHold(); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestOneFailedHostOutweighsOneThatWaits(t *testing.T) {
	site := health.SiteStatus{Hosts: []health.Status{{ExitCode: exit.Later}, {ExitCode: exit.Failed}, {}}}
	if got := site.Ending().Refused.Code; got != exit.Failed {
		t.Errorf("got the exit code %d", got)
	}
}
