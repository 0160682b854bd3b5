package service

import (
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// declaration holds the properties of one resource.
type declaration struct {
	unit     string // with its suffix; "" for a name that is refused
	ensure   string // running, stopped or any
	enable   *bool
	masked   *bool
	refresh  string // restart, reload or reload_or_restart
	steady   time.Duration
	provider string
	timeout  time.Duration

	isLeftover     bool // no resource declares the unit any more
	ignoresRefresh bool // set for the steps of an undo, except the step that restarts the unit
}

// defaultSteady is how long a unit is watched after a start.
const defaultSteady = time.Second

// unitName matches the names that systemd accepts (man systemd.unit).
var unitName = model.Pattern(`^[A-Za-z0-9:_.\\@-]+$`)

// decode turns the properties of one resource into a declaration, and records every
// mistake in the body.
func decode(b *model.Body) declaration {
	d := declaration{
		unit: decodeUnit(b), ensure: b.Text("ensure"), refresh: b.Text("refresh"),
		steady: defaultSteady, provider: b.Text("provider"), timeout: b.Duration("timeout"),
		enable: b.OptionalBool("enable"), masked: b.OptionalBool("masked"),
	}
	if d.ensure == "" {
		d.ensure = "running"
	}
	if b.Has("steady") {
		d.steady = b.Duration("steady")
	}
	d.refuseContradictions(b)
	if d.refresh == "" {
		d.refresh = "restart"
	}
	return d
}

// decodeUnit returns the full name of the unit, or "" after it has refused the name.
func decodeUnit(b *model.Body) string {
	property, unit := unitProperty(b)
	name := strings.TrimSuffix(unit, units.Suffix(unit))
	switch {
	case unit == "": // the loader reports a missing name
		return ""
	case !unitName().MatchString(unit):
		b.Refuse(property, fmt.Sprintf("%q is not a unit name", unit), "letters, digits and : _ . \\ @ - are allowed; set unit where the name is another one")
		return ""
	case strings.HasSuffix(name, "@"):
		b.Refuse(property, fmt.Sprintf("%s is a template, not a unit", unit), fmt.Sprintf("name an instance: %sNAME%s", name, units.Suffix(unit)))
		return ""
	}
	return units.FullName(unit)
}

// unitProperty returns the property that names the unit, "" for the resource's own
// name, with its text.
func unitProperty(b *model.Body) (property, unit string) {
	if b.Has("unit") {
		return "unit", b.Text("unit")
	}
	return "", b.Name
}

// refuseContradictions refuses properties that exclude each other.
func (d *declaration) refuseContradictions(b *model.Body) {
	masked := d.masked != nil && *d.masked
	if masked && d.ensure == "running" {
		suggestion := "set ensure: stopped"
		if b.Has("ensure") {
			suggestion = "drop masked, or set ensure: stopped"
		}
		b.Refuse("masked", "a masked unit cannot run", suggestion)
	}
	if masked && d.enable != nil && *d.enable {
		b.Refuse("masked", "a masked unit cannot be enabled", "drop one of masked and enable")
	}
	if d.ensure == "stopped" && b.Has("refresh") {
		b.Refuse("refresh", "a stopped unit is not refreshed", "drop refresh, or ensure: stopped")
	}
	if d.ensure == "stopped" && b.Has("restart_on") {
		b.Refuse("restart_on", "a stopped unit is not restarted", "drop restart_on, or ensure: stopped")
	}
	if d.provider == "openrc" && b.Has("masked") {
		b.Refuse("masked", "openrc cannot mask a service", "set enable: false and ensure: stopped")
	}
}

// unitDirectories are where manifests put unit files and their drop-ins.
var unitDirectories = []string{"/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"}

// readFiles makes the resource wait for the resources that write its unit file or
// drop-ins: before them it would look at another unit.
func (d *declaration) readFiles(b *model.Body) {
	if d.unit == "" {
		return
	}
	names := []string{d.unit}
	if template := units.Template(d.unit); template != "" {
		names = append(names, template)
	}
	for _, dir := range unitDirectories {
		for _, name := range names {
			b.ReadPath(dir + "/" + name)
			b.ReadTree(dir + "/" + name + ".d")
		}
	}
	b.ReadPath("/etc/init.d/" + strings.TrimSuffix(d.unit, ".service"))
}
