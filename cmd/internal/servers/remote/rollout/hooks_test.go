package rollout

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// attach gives a run two hooks that write to the file ran, and then run some shell text.
func attach(t *testing.T, r *Run, before, after string) (partner client.Partner) {
	t.Helper()
	r.Hooks.Before = Hook{Name: "before", Command: `echo "drain $SETTLE_HOST" >>ran; ` + before}
	r.Hooks.After = Hook{Name: "after", Command: `echo "enable $SETTLE_HOST" >>ran; ` + after}
	var request wire.Request
	r.attachHooks(t.Context(), 0, &request, &partner)
	if !request.HasHooks {
		t.Error("the host is not told to announce its first change")
	}
	return partner
}

func TestBefore(t *testing.T) {
	for _, c := range []struct {
		name, text string
		want       model.Status
		hasExit    bool
	}{
		{"it runs once, with the host's name in SETTLE_HOST", "true", model.Changed, true},
		{"if it fails, settle changes nothing on the host", "exit 3", model.Failed, true},
		{"a killed command has failed", "kill -9 $$", model.Failed, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("SETTLE_HOST", "another")
			r := newRun(t, "web1")
			partner := attach(t, r, c.text, "")
			for range 2 { // the host asks again after a reboot
				if may := partner.WillChange(); may != (c.want == model.Changed) {
					t.Errorf("the host may change: %t", may)
				}
			}
			if got := readWords(r, "ran"); got != "drain web1" {
				t.Errorf("the hooks wrote %q", got)
			}
			if o := r.drains[0].ran[0]; o.Status != c.want || (o.Exit != nil) != c.hasExit {
				t.Errorf("got %+v", o)
			}
		})
	}
}

func TestHooksThatDoNotStart(t *testing.T) {
	r := newRun(t, "web1")
	if ran := r.runHook(t.Context(), 0, Hook{Name: "before"}); ran != nil {
		t.Errorf("an empty hook is listed: %v", ran)
	}
	hook := Hook{Name: "before", Command: "sleep 60"}
	if o := r.runHook(interrupted(t), 0, hook)[0]; o.Status != model.Interrupted {
		t.Errorf("after Ctrl-C: got %v", o.Status)
	}
	r.Hooks.Dir += "/missing"
	if o := r.runHook(t.Context(), 0, hook)[0]; o.Status != model.Failed {
		t.Errorf("without its directory: got %v", o.Status)
	}
}

func TestAfter(t *testing.T) {
	const both = "drain web1 enable web1"
	whole, partial := &wire.Drained{IsWhole: true}, &wire.Drained{}
	for _, c := range []struct {
		name       string
		owed       *wire.Drained
		changes    bool
		code       int
		after      string
		reboots    bool
		isOmitted  bool
		isDetailed bool

		ran        string
		warning    string
		wantCode   int
		isReleased bool
	}{
		{name: "a host with nothing to do remains in service"},
		{name: "it runs when the run has succeeded", changes: true, ran: both, isReleased: true},
		{name: "if the run fails, settle skips it", changes: true, code: exit.Failed, ran: "drain web1", warning: "the host has not ended well", wantCode: exit.Failed},
		{name: "if the run is deferred, settle skips it", changes: true, code: exit.Later, ran: "drain web1", warning: "the host has not ended well", wantCode: exit.Later},
		{name: "it does not run before a reboot", changes: true, reboots: true, ran: "drain web1", warning: "the reboot is still to come"},
		{name: "if it fails, the host has failed and it stays owed", changes: true, after: "false", ran: both, wantCode: exit.Failed},
		{name: "the next successful apply runs it, even with nothing to change", owed: whole, ran: "enable web1", isReleased: true},
		{name: "an apply of some resources leaves it owed", owed: partial, warning: "an earlier run has not ended well"},
		{name: "an empty --after leaves it owed", owed: whole, isOmitted: true},
		{name: "it is a change for --detailed-exitcode", owed: whole, isDetailed: true, ran: "enable web1", wantCode: exit.Pending, isReleased: true},
		{name: "no hook is no change for --detailed-exitcode", owed: whole, isOmitted: true, isDetailed: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRun(t, "web1")
			s := connect(t, r, "echo yes >released")
			partner := attach(t, r, "", c.after)
			r.Hooks.After.IsOmitted = c.isOmitted
			r.Hooks.IsDetailed = c.isDetailed
			if c.owed != nil {
				partner.Drained(*c.owed)
			}
			if c.changes {
				partner.WillChange()
				partner.Drained(*partial) // after a reboot, the host finds the marker of this run
			}
			if c.reboots {
				s.reboot.Boot = "1"
			}
			o := runinfo.HostRun{Report: newReport("apply", c.code)}
			r.concludeHooks(interrupted(t), 0, &o) // Ctrl-C does not hold it back
			r.Close()
			if got := readWords(r, "ran"); got != c.ran || len(o.Resources) != strings.Count(c.ran, "web1") {
				t.Errorf("the hooks wrote %q, and the report has %q; want %q", got, listStatuses(o.Resources), c.ran)
			}
			if got := cmp.Or(o.Warnings...).Message; (got == "") != (c.warning == "") || !strings.Contains(got, c.warning) {
				t.Errorf("the warning is %q, want %q", got, c.warning)
			}
			if isReleased := readWords(r, "released") != ""; o.ExitCode != c.wantCode || isReleased != c.isReleased {
				t.Errorf("exit %d, released: %t", o.ExitCode, isReleased)
			}
		})
	}
}

func TestHooksInAPlan(t *testing.T) {
	const no = model.Stable
	for _, c := range []struct {
		name          string
		statuses      []model.Status
		code          int
		owed          *wire.Drained
		before, after model.Status
	}{
		{name: "a host with nothing to do has none", statuses: []model.Status{model.Stable}, before: no, after: no},
		{name: "a change shows both", statuses: []model.Status{model.WouldRun, model.MayRun}, before: model.WouldRun, after: model.WouldRun},
		{name: "a refresh is a change", statuses: []model.Status{model.WouldRefresh}, before: model.WouldRun, after: model.WouldRun},
		{name: "they may run if a resource may run", statuses: []model.Status{model.MayRun}, before: model.MayRun, after: model.MayRun},
		{name: "a plan that fails has no after", statuses: []model.Status{model.WouldRun}, code: exit.Failed, before: model.WouldRun, after: no},
		{name: "an owed after runs without a change", owed: &wire.Drained{IsWhole: true}, before: no, after: model.WouldRun},
		{name: "a plan of some resources leaves after owed", statuses: []model.Status{model.WouldRun}, owed: &wire.Drained{}, before: model.WouldRun, after: no},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRun(t, "web1")
			attach(t, r, "", "")
			r.drains[0].earlier = c.owed
			var resources []model.ResourceReport
			for _, status := range c.statuses {
				resources = append(resources, newResource("file#a", status))
			}
			want := slices.Clone(resources)
			if c.before != no {
				want = slices.Insert(want, 0, newResource("hosts#before", c.before))
			}
			if c.after != no {
				want = append(want, newResource("hosts#after", c.after))
			}
			o := runinfo.HostRun{Report: newReport("plan", c.code, resources...)}
			r.concludeHooks(t.Context(), 0, &o)
			if got := listStatuses(o.Resources); !slices.Equal(got, listStatuses(want)) {
				t.Errorf("got %q, want %q", got, listStatuses(want))
			}
			if got := readWords(r, "ran"); got != "" {
				t.Errorf("a plan has run a hook: %s", got)
			}
		})
	}
}
