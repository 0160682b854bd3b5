package service

import (
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

func yes() *bool { b := true; return &b }
func no() *bool  { b := false; return &b }

// unitIn returns a loaded unit in a state.
func unitIn(active, sub, file string) units.Unit {
	return units.Unit{ID: "x.service", Load: "loaded", Active: active, Sub: sub, File: file, CanStart: true, Result: "success"}
}

// verbs returns the steps of a work in order. One that may change nothing has a mark.
func verbs(w work) string {
	var list []string
	for _, s := range w.steps {
		verb := s.verb
		if s.unit != "x.service" {
			verb += " " + s.unit
		}
		if s.maybe {
			verb += "?"
		}
		list = append(list, verb)
	}
	return strings.Join(list, ", ")
}

// row is one row of a table: a unit that meets a declaration, and what follows.
type row struct {
	d      declaration
	unit   units.Unit
	in     situation
	steps  string
	reason string // not compared when it is ""
	fails  string
}

func (r row) check(t *testing.T) {
	t.Helper()
	r.d.unit = "x.service"
	if r.d.refresh == "" {
		r.d.refresh = "restart"
	}
	w, err := r.d.decide(r.unit, r.in)
	switch {
	case r.fails == "" && err != nil, r.fails != "" && (err == nil || !strings.Contains(err.Error(), r.fails)):
		t.Fatalf("error %v, want %q", err, r.fails)
	case err != nil:
		return
	case verbs(w) != r.steps:
		t.Errorf("steps %q, want %q", verbs(w), r.steps)
	}
	// A plan promises a change only when a step is certain.
	if certain := strings.Count(r.steps, ",")+1 > strings.Count(r.steps, "?") && r.steps != ""; w.isCertain() != certain {
		t.Errorf("certain %v, want %v", w.isCertain(), certain)
	}
	if got := strings.Join(w.reasons, ", "); r.reason != "" && got != r.reason {
		t.Errorf("reason %q, want %q", got, r.reason)
	}
}

func TestDecideRunState(t *testing.T) {
	with := func(u units.Unit, change func(*units.Unit)) units.Unit { change(&u); return u }
	failed := with(unitIn("failed", "failed", "disabled"), func(u *units.Unit) { u.Result = "exit-code" })
	looping := with(unitIn("activating", "auto-restart", "static"), func(u *units.Unit) { u.Restarts = 17 })
	flapping := with(unitIn("active", "running", "static"), func(u *units.Unit) { u.Restarts, u.Up = 2, 300*time.Millisecond })
	recovered := with(flapping, func(u *units.Unit) { u.Up = time.Hour })
	oneshot := with(unitIn("inactive", "dead", "static"), func(u *units.Unit) { u.Transient = true })
	refusing := with(unitIn("inactive", "dead", "static"), func(u *units.Unit) { u.CanStart = false })
	missing := units.Unit{ID: "x.service", Load: "not-found", Active: "inactive", Sub: "dead"}
	removed := units.Unit{ID: "x.service", Load: "not-found", Active: "active", Sub: "running"}
	masked := units.Unit{ID: "x.service", Load: "masked", Active: "inactive", Sub: "dead", File: "masked"}
	running, stopped, any := declaration{ensure: "running"}, declaration{ensure: "stopped"}, declaration{ensure: "any"}
	for name, r := range map[string]row{
		"running: active":                 {d: running, unit: unitIn("active", "running", "")},
		"running: active (exited)":        {d: running, unit: unitIn("active", "exited", "")},
		"running: reloading":              {d: running, unit: unitIn("reloading", "reload", "")},
		"running: refreshing":             {d: running, unit: unitIn("refreshing", "refresh", "")},
		"running: starting":               {d: running, unit: unitIn("activating", "start", ""), steps: "start", reason: "is starting"},
		"running: refreshed in its start": {d: running, unit: unitIn("activating", "start", ""), in: situation{refreshed: true}, steps: "restart", reason: "is starting"},
		"running: restarted by itself":    {d: running, unit: looping, steps: "start", reason: "restarts again and again (NRestarts 17)"},
		"running: restarted just now":     {d: running, unit: flapping, steps: "watch?", reason: "the service manager restarted it 300ms ago (NRestarts 2)"},
		"running: restarted long ago":     {d: running, unit: recovered},
		"running: failed":                 {d: running, unit: failed, steps: "start", reason: "failed (exit-code)"},
		"running: inactive":               {d: running, unit: unitIn("inactive", "dead", ""), steps: "start", reason: "inactive"},
		"running: deactivating":           {d: running, unit: unitIn("deactivating", "stop", ""), steps: "start", reason: "deactivating"},
		"running: maintenance":            {d: running, unit: unitIn("maintenance", "", ""), steps: "start", reason: "maintenance"},
		"running: oneshot":                {d: running, unit: oneshot, fails: "x.service is a oneshot without RemainAfterExit"},
		"running: refuses a start":        {d: running, unit: refusing, fails: "x.service refuses a manual start"},
		"running: not found":              {d: running, unit: missing, fails: "there is no unit x.service"},
		"running: its file is gone":       {d: running, unit: removed, fails: "there is no unit x.service"},
		"running: masked":                 {d: running, unit: masked, fails: "x.service is masked: set masked: false"},
		"running: bad setting":            {d: running, unit: units.Unit{Load: "bad-setting", Active: "inactive"}, fails: "cannot be loaded (bad-setting)"},
		"running: error":                  {d: running, unit: units.Unit{Load: "error", Active: "inactive"}, fails: "cannot be loaded (error)"},
		"stopped: inactive":               {d: stopped, unit: unitIn("inactive", "dead", "")},
		"stopped: failed":                 {d: stopped, unit: failed},
		"stopped: not found":              {d: stopped, unit: missing},
		"stopped: masked":                 {d: stopped, unit: masked}, // s2
		"stopped: active":                 {d: stopped, unit: unitIn("active", "running", ""), steps: "stop", reason: "is active (running)"},
		"stopped: runs without its file":  {d: stopped, unit: removed, steps: "stop"},
		"stopped: restarted by itself":    {d: stopped, unit: looping, steps: "stop", reason: "is activating (auto-restart)"},
		"any: not found":                  {d: any, unit: missing},
		"any: active":                     {d: any, unit: unitIn("active", "running", "")},
		"any: inactive":                   {d: any, unit: unitIn("inactive", "dead", "")},
		"any: masked":                     {d: any, unit: masked},
	} {
		t.Run(name, r.check)
	}
}

func TestDecideEnable(t *testing.T) {
	on, off := declaration{ensure: "any", enable: yes()}, declaration{ensure: "any", enable: no()}
	stale, linked := unitIn("inactive", "dead", "enabled"), unitIn("inactive", "dead", "enabled")
	stale.Stale, linked.Linked = true, "/opt/x.service"
	moved := situation{links: links{missing: []string{"b.target.wants/x.service"}, obsolete: []string{"a.target.wants/x.service"}}}
	also := situation{links: links{made: []string{"sockets.target.wants/x.socket"}}}
	missing := units.Unit{ID: "x.service", Load: "not-found"}
	file := func(state string) units.Unit { return unitIn("inactive", "dead", state) }
	for name, r := range map[string]row{
		"true: enabled":                     {d: on, unit: file("enabled")},
		"true: enabled, file changed":       {d: on, unit: stale},
		"true: enabled, Install changed":    {d: on, unit: stale, in: moved, steps: "enable, unlink a.target.wants/x.service"},
		"false: indirect, with links":       {d: off, unit: file("indirect"), in: also, steps: "disable"},
		"true: alias":                       {d: on, unit: file("alias"), steps: "enable?"},
		"true: disabled":                    {d: on, unit: file("disabled"), steps: "enable"},
		"true: disabled, nothing to link":   {d: on, unit: file("disabled"), in: situation{linkless: true}, steps: "enable?"},
		"true: until reboot only":           {d: on, unit: file("enabled-runtime"), steps: "enable"},
		"true: linked":                      {d: on, unit: file("linked"), steps: "enable"},
		"true: linked until reboot":         {d: on, unit: file("linked-runtime"), steps: "enable"},
		"true: static":                      {d: on, unit: file("static")},
		"true: generated":                   {d: on, unit: file("generated")},
		"true: indirect":                    {d: on, unit: file("indirect"), steps: "enable?"}, // s5
		"true: transient":                   {d: on, unit: file("transient"), fails: `its unit file is "transient"`},
		"true: bad":                         {d: on, unit: file("bad"), fails: `its unit file is "bad"`},
		"true: no unit file":                {d: on, unit: file(""), fails: `its unit file is ""`},
		"true: not found":                   {d: on, unit: missing, fails: "there is no unit x.service"},
		"true: masked":                      {d: on, unit: file("masked"), fails: "is masked: set masked: false"},
		"true: masked until reboot":         {d: on, unit: file("masked-runtime"), fails: "is masked: set masked: false"},
		"false: enabled":                    {d: off, unit: file("enabled"), steps: "disable"},
		"false: until reboot only":          {d: off, unit: file("enabled-runtime"), steps: "disable"},
		"false: linked and enabled":         {d: off, unit: linked, steps: "disable, link /opt/x.service"},
		"false: alias":                      {d: off, unit: file("alias"), steps: "disable?"},
		"false: disabled":                   {d: off, unit: file("disabled")},
		"false: linked":                     {d: off, unit: file("linked")},
		"false: static":                     {d: off, unit: file("static")},
		"false: indirect":                   {d: off, unit: file("indirect")},
		"false: generated":                  {d: off, unit: file("generated")},
		"false: masked":                     {d: off, unit: file("masked")},
		"false: not found":                  {d: off, unit: missing},
		"absent: disabled":                  {d: declaration{ensure: "any"}, unit: file("disabled")},
		"absent: enabled, its file changed": {d: declaration{ensure: "any"}, unit: stale},
	} {
		t.Run(name, r.check)
	}
}

func TestEnablingWhatCannotBeEnabledIsReported(t *testing.T) {
	for state, want := range map[string]string{"static": "has no [Install] section", "generated": "is generated from other configuration", "enabled": ""} {
		d, u := &declaration{unit: "x.service", ensure: "any", enable: yes()}, unitIn("active", "running", state)
		w, err := d.decide(u, situation{})
		if isUnmet := d.listUnmet(u) != nil; isUnmet != (state == "static") {
			t.Errorf("%s: unmet is %t", state, isUnmet)
		}
		if got := strings.Join(append(w.warnings, d.listUnmet(u)...), "; "); err != nil || (want == "") != (got == "") || !strings.Contains(got, want) {
			t.Errorf("%s: warning %q, error %v; want %q", state, got, err, want)
		}
	}
}

func TestAStaticUnitThatOthersStartIsNotUnmet(t *testing.T) {
	for _, c := range []struct {
		fragment             string
		isTriggered, isUnmet bool
	}{
		{fragment: "/lib/systemd/system/x.service"},
		{fragment: "/usr/lib/systemd/system/x.service"},
		{fragment: "/etc/systemd/system/x.service", isTriggered: true},
		{fragment: "/etc/systemd/system/x.service", isUnmet: true},
		{fragment: "/usr/local/lib/systemd/system/x.service", isUnmet: true},
	} {
		d, u := &declaration{unit: "x.service", ensure: "any", enable: yes()}, unitIn("active", "running", "static")
		u.Fragment, u.IsTriggered = c.fragment, c.isTriggered
		w, err := d.decide(u, situation{})
		if unmet := d.listUnmet(u); err != nil || (unmet != nil) != c.isUnmet || (w.warnings != nil) == c.isUnmet {
			t.Errorf("%+v: unmet %q, warnings %q, error %v", c, unmet, w.warnings, err)
		}
	}
}

func TestRecentRestartWarns(t *testing.T) {
	for up, want := range map[time.Duration]string{
		2 * time.Minute: "x.service ended by itself and was restarted 2m0s ago (NRestarts 3): see journalctl -u x.service", time.Hour: "",
	} {
		u := unitIn("active", "running", "static")
		u.Restarts, u.Up = 3, up
		w, err := (&declaration{unit: "x.service", ensure: "running"}).decide(u, situation{})
		if got := strings.Join(w.warnings, "; "); err != nil || w.isDue() || got != want {
			t.Errorf("up for %s: warning %q, error %v; want %q", up, got, err, want)
		}
	}
}

func TestDecideMask(t *testing.T) {
	installed := unitIn("active", "running", "disabled")
	local := installed
	local.Fragment = "/etc/systemd/system/x.service"
	instance := local
	instance.ID, instance.Fragment = "x@a.service", "/etc/systemd/system/x@.service"
	masked := units.Unit{ID: "x.service", Load: "masked", Active: "inactive", File: "masked"} // systemd says CanStart=no
	runs := masked
	runs.Active = "active"
	runtime := masked
	runtime.File = "masked-runtime"
	alias := units.Unit{ID: "y.service", Load: "error", Active: "inactive", File: "masked", Fragment: "/etc/systemd/system/x.service"}
	behind := func(state string) units.Unit { u := masked; u.Hidden = state; return u }
	enabled, disabled := declaration{ensure: "running", masked: no(), enable: yes()}, declaration{ensure: "any", masked: no(), enable: no()}
	on, off := declaration{ensure: "stopped", masked: yes()}, declaration{ensure: "running", masked: no()}
	for name, r := range map[string]row{
		"masked stays masked":             {d: on, unit: masked},
		"masked until reboot is masked":   {d: on, unit: runtime},
		"mask stops, and masks last":      {d: on, unit: installed, steps: "stop, mask"}, // s3
		"masked and still running":        {d: on, unit: runs, steps: "stop"},
		"mask of an administrator's file": {d: on, unit: local, fails: "which mask would have to replace"},
		"mask of a template's instance":   {d: on, unit: instance, steps: "stop x@a.service, mask x@a.service"},
		"unmask first, and start":         {d: off, unit: masked, steps: "unmask, start"},
		"unmask, enable and start":        {d: enabled, unit: behind("disabled"), steps: "unmask, enable, start"},
		"unmask an enabled unit":          {d: enabled, unit: behind("enabled"), steps: "unmask, start"},
		"unmask and disable":              {d: disabled, unit: behind("enabled"), steps: "unmask, disable"},
		"unmask what has no other file":   {d: enabled, unit: behind("masked"), steps: "unmask, start"},
		"unmask a unit that runs":         {d: off, unit: runs, steps: "unmask"},
		"unmask and restart":              {d: off, unit: runs, in: situation{refreshed: true}, steps: "unmask, restart"},
		"unmask, not known to reload":     {d: declaration{ensure: "running", masked: no(), refresh: "reload"}, unit: runs, in: situation{refreshed: true}, steps: "unmask, restart"},
		"unmask the unit behind an alias": {d: declaration{ensure: "any", masked: no()}, unit: alias, steps: "unmask"},
		"not masked":                      {d: off, unit: installed},
		"absent: masked, and left alone":  {d: declaration{ensure: "stopped"}, unit: masked},
	} {
		t.Run(name, r.check)
	}
}

func TestRefreshReachesAUnitThatRuns(t *testing.T) {
	running := unitIn("active", "running", "enabled")
	reloadable := running
	reloadable.CanReload = true
	stopped := unitIn("inactive", "dead", "enabled")
	for name, r := range map[string]row{
		"restart":                       {d: declaration{ensure: "running", refresh: "restart"}, unit: reloadable, steps: "restart"},
		"reload":                        {d: declaration{ensure: "running", refresh: "reload"}, unit: reloadable, steps: "reload"},
		"reload where it cannot":        {d: declaration{ensure: "running", refresh: "reload"}, unit: running, fails: "x.service cannot reload: set refresh: reload_or_restart"},
		"reload_or_restart reloads":     {d: declaration{ensure: "running", refresh: "reload_or_restart"}, unit: reloadable, steps: "reload"},
		"reload_or_restart restarts":    {d: declaration{ensure: "running", refresh: "reload_or_restart"}, unit: running, steps: "restart"},
		"a stopped unit is started":     {d: declaration{ensure: "running", refresh: "reload"}, unit: stopped, steps: "start"},
		"ensure stopped does nothing":   {d: declaration{ensure: "stopped"}, unit: stopped},
		"ensure any leaves it stopped":  {d: declaration{ensure: "any"}, unit: stopped},
		"ensure any restarts a running": {d: declaration{ensure: "any"}, unit: running, steps: "restart"},
		"enabling does not replace it":  {d: declaration{ensure: "running", enable: yes()}, unit: unitIn("active", "running", "disabled"), steps: "enable, restart"}, // s7
	} {
		r.in.refreshed = true
		t.Run(name, r.check)
	}
}

func TestReasonNamesTheRefreshFirst(t *testing.T) {
	w := work{steps: []step{{verb: "restart"}}, reasons: []string{"not enabled"}}
	if got := w.reason(model.Ask{Refresh: model.PendingRefresh{By: []string{"file#/etc/x"}}}, true); got != "refreshed by file#/etc/x" {
		t.Errorf("reason %q", got)
	}
}
