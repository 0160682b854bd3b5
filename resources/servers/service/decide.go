package service

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// work lists the steps that are due for one unit, in their order: unmask, enable or
// disable, the run state, mask. One run takes all of them, so that no step replaces
// another.
type work struct {
	steps    []step
	reasons  []string
	diff     []string
	warnings []string
}

// step is one call of the service manager.
type step struct {
	verb  string
	unit  string // or the path of a unit file or link
	maybe bool   // it may turn out to change nothing
}

// add adds a step with its reason and the two lines of its diff.
func (w *work) add(verb, unit, reason, before, after string) {
	w.steps = append(w.steps, step{verb: verb, unit: unit})
	w.reasons = append(w.reasons, reason)
	w.diff = append(w.diff, "- "+before, "+ "+after)
}

// addMaybe adds a step that may change nothing.
func (w *work) addMaybe(verb, unit, reason string) {
	w.steps = append(w.steps, step{verb: verb, unit: unit, maybe: true})
	w.reasons = append(w.reasons, reason)
}

func (w *work) isDue() bool { return len(w.steps) > 0 }

// action returns the kind of change: a start creates, a stop removes.
func (w *work) action() model.Action {
	for _, s := range w.steps {
		switch s.verb {
		case "start":
			return model.ActionCreate
		case "stop":
			return model.ActionRemove
		}
	}
	if !w.isDue() {
		return model.NoAction
	}
	return model.ActionChange
}

// isCertain reports whether a step surely changes something.
func (w *work) isCertain() bool {
	return slices.ContainsFunc(w.steps, func(s step) bool { return !s.maybe })
}

// reason says why there is something to do. A refresh explains itself.
func (w *work) reason(ask model.Ask, refreshed bool) string {
	for _, s := range w.steps {
		if refreshed && (s.verb == "restart" || s.verb == "reload" || s.verb == "start") {
			return model.RefreshReason(ask)
		}
	}
	return strings.Join(w.reasons, ", ")
}

// causes returns the steps as data, for a unit in state u.
func (w *work) causes(object model.Object, u units.Unit) (list []model.Cause) {
	for _, s := range w.steps {
		c := model.Cause{Kind: model.CauseDiffers, Object: object}
		switch s.verb {
		case "start":
			c.Property, c.From, c.To = "ensure", u.Active, "running"
		case "start part":
			c.Object, c.Property, c.From, c.To = model.UnitObject(s.unit), "ensure", "failed", "running"
		case "stop":
			c.Property, c.From, c.To = "ensure", u.Active, "stopped"
		case "enable", "disable":
			c.Property, c.From, c.To = "enable", u.File, s.verb+"d"
		case "mask", "unmask":
			c.Property, c.From, c.To = "masked", strconv.FormatBool(s.verb == "unmask"), strconv.FormatBool(s.verb == "mask")
		case "restart", "reload":
			c.Kind, c.Property, c.To = model.CauseRefresh, "refresh", s.verb
		default:
			continue
		}
		if c.From == c.To { // only its links differ
			c.From, c.To = "", ""
		}
		list = append(list, c)
	}
	return list
}

// situation holds the inputs of a decision that are not part of the unit's state.
type situation struct {
	refreshed bool // a unit that runs is restarted or reloaded as well
	linkless  bool // the last `systemctl enable` made no link, so the next one may not either
	links     links
}

// decide compares a unit with its declaration. The error says why the declared state
// cannot be reached.
func (d *declaration) decide(u units.Unit, in situation) (work, error) {
	var w work
	if err := d.decideUnmask(u, &w); err != nil {
		return w, err
	}
	behind := u
	if u.IsMasked() && w.isDue() { // it is unmasked first
		behind.File = u.Hidden
	}
	if err := d.decideEnable(behind, in, &w); err != nil {
		return w, err
	}
	if err := d.decideRun(u, in.refreshed, &w); err != nil {
		return w, err
	}
	err := d.decideMask(u, &w)
	return w, err
}

func isTrue(b *bool) bool { return b != nil && *b }

func (d *declaration) decideUnmask(u units.Unit, w *work) error {
	switch {
	case !u.IsMasked() || isTrue(d.masked):
	case d.masked != nil:
		w.add("unmask", maskedName(u), "masked", "masked", "not masked")
	case d.ensure == "running" || isTrue(d.enable):
		return fmt.Errorf("%s is masked: set masked: false", d.unit)
	}
	return nil
}

// maskedName returns the name under which a unit is masked. Of an alias it is the unit
// behind it: its file is the link to /dev/null.
func maskedName(u units.Unit) string {
	if u.Load == "error" && u.Fragment != "" {
		return filepath.Base(u.Fragment)
	}
	return u.ID
}

// administratorDir holds the unit files of the machine's administrator. A mask is a link
// there, so it cannot hide a unit file in the same directory.
const administratorDir = "/etc/systemd/system/"

func (d *declaration) decideMask(u units.Unit, w *work) error {
	switch {
	case !isTrue(d.masked) || u.IsMasked():
		return nil
	case u.Fragment == administratorDir+u.ID: // the file of a template stays
		return fmt.Errorf("its file is %s, which mask would have to replace: remove it (file, ensure: absent) or disable it", u.Fragment)
	}
	w.add("mask", u.ID, "not masked", "not masked", "masked")
	return nil
}

func (d *declaration) decideEnable(u units.Unit, in situation, w *work) error {
	switch {
	case d.enable == nil:
		return nil
	case !*d.enable:
		d.decideDisable(u, in.links, w)
		return nil
	case u.Load == "not-found":
		return d.missing()
	}
	switch u.File {
	case "enabled":
		in.links.follow(u, w)
	case "static":
		if isStartedByOthers(u) { // otherwise see listUnmet
			w.warnings = append(w.warnings, d.unit+" has no [Install] section and cannot be enabled: other units start it")
		}
	case "generated": // its generator may start it at boot
		w.warnings = append(w.warnings, d.unit+" is generated from other configuration, such as /etc/fstab, and cannot be enabled: change that configuration")
	case "indirect", "alias":
		w.addMaybe("enable", u.ID, u.File+": only systemctl enable can tell whether a link is missing")
	case "masked", "masked-runtime":
		// There is no unit behind the mask, or it is a mask as well.
	case "transient", "bad", "":
		return fmt.Errorf("%s cannot be enabled: its unit file is %q", d.unit, u.File)
	default: // disabled, enabled-runtime, linked, linked-runtime
		if in.linkless {
			w.addMaybe("enable", u.ID, u.File+": the last systemctl enable made no link")
			break
		}
		w.add("enable", u.ID, "not enabled", u.File, "enabled")
	}
	return nil
}

// listUnmet returns the differences between a unit and its declaration that no step repairs.
func (d *declaration) listUnmet(u units.Unit) []string {
	if !isTrue(d.enable) || u.File != "static" || isStartedByOthers(u) {
		return nil
	}
	return []string{d.unit + " has no [Install] section and cannot be enabled: add that section, or drop enable if other units start it"}
}

// isStartedByOthers reports whether a static unit needs no [Install] section. A package starts its static units by other
// means, such as its own symlinks (dbus), udev (qemu-guest-agent) or D-Bus (polkit), which systemd shows only in part.
func isStartedByOthers(u units.Unit) bool {
	return u.IsTriggered || strings.HasPrefix(strings.TrimPrefix(u.Fragment, "/usr"), "/lib/")
}

func (d *declaration) decideDisable(u units.Unit, l links, w *work) {
	if u.File == "indirect" && len(l.made) > 0 { // its Also= has enabled other units
		u.File = "enabled"
	}
	switch u.File {
	case "enabled", "enabled-runtime":
		w.add("disable", u.ID, "enabled", u.File, "disabled")
		if u.Linked != "" { // disable has removed this link too, and with it the unit
			w.steps = append(w.steps, step{verb: "link", unit: u.Linked})
		}
		l.keepOthers(w)
	case "alias":
		w.addMaybe("disable", u.ID, "alias: only systemctl disable can tell whether there is a link")
	}
}

func (d *declaration) missing() error { return &missingError{d.unit} }

func (d *declaration) decideRun(u units.Unit, refreshed bool, w *work) error {
	switch {
	case d.ensure == "stopped":
		d.decideStop(u, w)
		return nil
	case d.ensure == "any" && !(refreshed && u.IsRunning()):
		return nil
	case u.IsMasked() && !u.IsRunning(): // it is unmasked first, and then looked at again
		w.add("start", u.ID, u.WhyNotRunning(), u.State(), "running")
		return nil
	case u.IsMasked() && refreshed:
		w.steps = append(w.steps, step{verb: "restart", unit: u.ID})
		return nil
	case u.Load == "not-found":
		return d.missing()
	case u.Load == "bad-setting" || u.Load == "error":
		return fmt.Errorf("%s cannot be loaded (%s): see systemctl status %s", d.unit, u.Load, d.unit)
	case u.IsRunning() && refreshed:
		return d.decideRefresh(u, w)
	case u.IsRunning():
		d.checkRestarts(u, w)
		return nil
	}
	return d.decideStart(u, refreshed, w)
}

// checkRestarts looks for a service that ends again and again. The service manager restarts it
// each time, so it mostly runs when it is looked at.
func (d *declaration) checkRestarts(u units.Unit, w *work) {
	switch {
	case u.Restarts == 0:
	case u.Up < loopTime:
		w.addMaybe("watch", u.ID, fmt.Sprintf("the service manager restarted it %s ago (NRestarts %d)", u.Up.Round(time.Millisecond), u.Restarts))
	case u.Up < recentTime && units.Suffix(d.unit) != "": // OpenRC has no journal to point to
		w.warnings = append(w.warnings, fmt.Sprintf("%s ended by itself and was restarted %s ago (NRestarts %d): see journalctl -u %s",
			d.unit, u.Up.Round(time.Second), u.Restarts, d.unit))
	}
}

// decideStart adds the start of a unit that does not run. It refuses units that cannot be
// started, or do not stay running.
func (d *declaration) decideStart(u units.Unit, refreshed bool, w *work) error {
	switch {
	case u.Transient:
		return fmt.Errorf("%s is a oneshot without RemainAfterExit, so it never stays running: set ensure: any, or start it by an exec or a timer", d.unit)
	case !u.CanStart:
		return fmt.Errorf("%s refuses a manual start: start the unit that wants it, or set ensure: any", d.unit)
	}
	verb := "start"
	if refreshed && u.Active == "activating" {
		verb = "restart" // that start began before the change, and may have read the old files
	}
	w.add(verb, u.ID, u.WhyNotRunning(), u.State(), "running")
	return nil
}

// loopTime is how long a unit that systemd has restarted by itself is not trusted to stay
// up. It is the time in which systemd counts starts when it looks for a loop.
const loopTime = 10 * time.Second

// recentTime is how long an automatic restart is worth a warning. A unit that fails a minute
// after each start is active at most checks.
const recentTime = 10 * time.Minute

func (d *declaration) decideStop(u units.Unit, w *work) {
	if u.Active != "inactive" && u.Active != "failed" {
		w.add("stop", u.ID, "is "+u.State(), u.State(), "stopped")
	}
}

// decideRefresh chooses how a refresh reaches a unit that runs.
func (d *declaration) decideRefresh(u units.Unit, w *work) error {
	verb := "restart"
	switch {
	case d.refresh == "reload" && !u.CanReload:
		return fmt.Errorf("%s cannot reload: set refresh: reload_or_restart", d.unit)
	case d.refresh == "reload", d.refresh == "reload_or_restart" && u.CanReload:
		verb = "reload"
	}
	w.steps = append(w.steps, step{verb: verb, unit: u.ID})
	return nil
}
