package survey

import (
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/units"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/providers/servers/system"
	"github.com/settle-cm/settle/providers/servers/systemd"
	"github.com/settle-cm/settle/resources/servers/dpkg"
)

// enabledDir is where Debian records the symlinks that packages created to enable their units.
const enabledDir = "/var/lib/systemd/deb-systemd-helper-enabled"

const shippedDir = "/usr/lib/systemd/system/"

// isUnitSwitch reports whether f is a symlink that systemctl creates to enable or mask a unit.
func isUnitSwitch(f *file) bool {
	isLinkedUnit := path.Dir(f.path) == unitDir && path.Base(f.target) == path.Base(f.path)
	return f.Kind == disk.Link && disk.IsWithin(f.path, unitDir) && units.Suffix(f.path) != "" && !isLinkedUnit
}

// findUnit returns the systemd unit that a unit file or drop-in belongs to, or "".
func findUnit(name string) string {
	dir, unit := path.Split(name)
	if before, ok := strings.CutSuffix(dir, ".d/"); ok {
		dir, unit = path.Split(before)
	}
	if !strings.HasSuffix(dir, "/systemd/system/") || units.Suffix(unit) == "" {
		return ""
	}
	return unit
}

// findUnitOwner returns the package that ships a unit, or nil.
func (s *survey) findUnitOwner(unit string) *dpkg.Package {
	for _, name := range []string{shippedDir + unit, shippedDir + units.Template(unit), "/etc/init.d/" + strings.TrimSuffix(unit, ".service")} {
		holders := s.db.Holders(name)
		if holders != nil {
			return s.db.Installed(holders[0].Name)
		}
	}
	return nil
}

func (s *survey) findDisabledUnits() {
	for _, link := range glob("/etc/rc2.d/K??*") {
		unit := path.Base(link)[3:] + ".service"
		if !exists(shippedDir+unit) && s.isByHand(link, dates(link).Changed) {
			s.addUnit(unit, model.FoundChanged, "disabled by hand")
		}
	}
	for _, record := range glob(enabledDir + "/*.wants/*") {
		link, unit := unitDir+strings.TrimPrefix(record, enabledDir), path.Base(record)
		dir := path.Dir(link)
		if !exists(dir) {
			dir = unitDir
		}
		if !exists(link) && s.findUnitOwner(unit) != nil && dates(dir).Modified.After(s.Since) {
			s.addUnit(unit, model.FoundChanged, "disabled by hand")
		}
	}
}

// findSwitchedUnits finds the units that were enabled, disabled or masked by hand, by comparing with Debian's records.
func (s *survey) findSwitchedUnits() {
	s.findDisabledUnits()
	for _, link := range glob(unitDir+"/*.wants/*", unitDir+"/*.requires/*", unitDir+"/*") {
		f := s.look(link)
		switch {
		case f == nil || !isUnitSwitch(f) || !s.isWrittenByHand(f) || derived().MatchString(link):
		case f.target == "/dev/null":
			s.addUnit(path.Base(link), model.FoundChanged, "masked by hand")
		case path.Dir(link) != unitDir && !exists(enabledDir+strings.TrimPrefix(link, unitDir)):
			s.addUnit(path.Base(link), model.FoundNew, "enabled by hand")
			s.made[model.UnitObject(path.Base(link))] = true
		}
	}
}

func (s *survey) addUnit(unit string, kind model.FindingKind, reason string) *finding {
	f := s.add(model.UnitObject(unit), model.Ref{Type: "service", Name: strings.TrimSuffix(unit, ".service")}, kind, reason)
	f.subject = "apps"
	p := s.findUnitOwner(unit)
	if p != nil {
		f.requires = s.wantPackage(p)
		f.subject = nameSubject(p, f.requires)
	}
	return f
}

// notify makes the file f notify a unit, or each enabled instance of a template unit. readUnits later drops the units that
// are not running.
func (s *survey) notify(f *finding, unit string) {
	prefix, suffix, isTemplate := strings.Cut(unit, "@.")
	if isTemplate {
		for _, link := range glob(unitDir + "/*.wants/" + prefix + "@?*." + suffix) {
			s.notify(f, path.Base(link))
		}
		return
	}
	o := model.UnitObject(unit)
	if s.byObject[o] == nil {
		s.addUnit(unit, model.FoundChanged, "").isUnlisted = true
	}
	f.notifies = append(f.notifies, o)
}

// readUnits queries systemd for all found units at once, and writes their current state into the draft resources.
func (s *survey) readUnits(ctx context.Context) {
	var names []string
	for _, f := range s.all {
		if f.object.Kind == model.ObjectUnit && !strings.Contains(f.object.Name, "@.") {
			names = append(names, f.object.Name)
		}
	}
	states := map[string]units.Unit{}
	for _, u := range s.showUnits(ctx, names) {
		states[u.Name] = u
	}
	for _, f := range s.all {
		u := states[f.object.Name]
		if f.object.Kind == model.ObjectUnit {
			f.isAside = !declareUnit(f, u)
		}
		f.notifies = slices.DeleteFunc(f.notifies, func(o model.Object) bool { return o.Kind == model.ObjectUnit && !states[o.Name].IsRunning() })
	}
}

func (s *survey) showUnits(ctx context.Context, names []string) []units.Unit {
	if names == nil {
		return nil
	}
	manager := systemd.Manager{Run: proc.Run, Command: s.env.System, Clock: system.Clock}
	list, err := manager.Show(ctx, time.Minute, names...)
	var scripts []*units.Unit
	for i := range list {
		if list[i].File == "generated" || !systemd.IsBooted() {
			scripts = append(scripts, &list[i])
		}
	}
	if err == nil && scripts != nil {
		err = manager.ReadFileStates(ctx, time.Minute, scripts)
	}
	if err != nil {
		s.addGap("service", err.Error())
	}
	return list
}

// declareUnit sets the service's properties from its state u, and reports whether the unit exists.
func declareUnit(f *finding, u units.Unit) bool {
	setUnless(f, "ensure", chooseEnsure(u), "running")
	switch {
	case u.IsMasked():
		set(f, "masked", true)
	case u.File == "enabled" || u.File == "disabled":
		set(f, "enable", u.File == "enabled")
	}
	return u.Load != "" && u.Load != "not-found" && (u.ID == u.Name || !f.isUnlisted)
}

// chooseEnsure returns a service's `ensure` value. It is "any" if a socket or timer starts the unit, or if the unit exited
// by itself.
func chooseEnsure(u units.Unit) string {
	switch {
	case u.IsRunning() && !u.Transient && !u.IsMasked() && (u.File == "enabled" || !u.IsTriggered):
		return "running"
	case u.IsRunning() || u.IsTriggered || u.File == "enabled":
		return "any"
	}
	return "stopped"
}
