package survey

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/servers/apt"
	"github.com/settle-cm/settle/resources/servers/dpkg"
)

// kernelPackage matches the versioned packages that each kernel upgrade installs.
var kernelPackage = model.Pattern(`^linux-[a-z-]+-\d+\.\d`)

// findPackages finds the packages that were installed, held or removed by hand.
func (s *survey) findPackages(ctx context.Context) error {
	automatic, err := apt.Manager{}.Automatic(ctx)
	s.findRemovedPackages(false) // first, since they may conflict with their replacements
	var recent, older []*dpkg.Package
	for _, p := range s.db.Packages {
		isManual := automatic[p.Name] == nil && !kernelPackage().MatchString(p.Name)
		switch {
		case !p.IsInstalled:
		case isManual && s.db.IsInstalledSince(p.Name, s.Since):
			s.addPackage(p.Name, model.FoundNew, "installed by hand")
			s.made[model.PackageObject(p.Name)] = true
			recent = append(recent, p)
		case p.IsHeld && dates("/var/lib/dpkg/status").Modified.After(s.Since):
			s.addPackage(p.Name, model.FoundChanged, "installed")
		case isManual:
			older = append(older, p)
		}
	}
	s.findRemovedPackages(true)
	s.findWanted(append(recent, older...))
	return err
}

// findWanted maps each package to the manually installed package that pulls it in. That package is the one to declare,
// because declaring a dependency would mark it as manual. Packages with the same source or name prefix are preferred, then
// the shortest dependency path.
func (s *survey) findWanted(manual []*dpkg.Package) {
	s.wanted = map[string]*dpkg.Package{}
	for _, p := range manual {
		s.wanted[p.Name] = p
	}
	queue := manual
	for _, onlyKin := range []bool{true, false} {
		for i := 0; i < len(queue); i++ {
			for _, name := range queue[i].Brings {
				p := s.db.Installed(name)
				if p != nil && s.wanted[name] == nil && (!onlyKin || p.Source == queue[i].Source || stem(name) == stem(queue[i].Name)) {
					s.wanted[name], queue = s.wanted[queue[i].Name], append(queue, p)
				}
			}
		}
	}
}

// stem returns the start of a package's name: php for php8.2-fpm.
func stem(name string) string {
	name, _, _ = strings.Cut(name, "-")
	if strings.Contains(name, ".") {
		return strings.TrimRight(name, "0123456789.")
	}
	return name
}

func (s *survey) addPackage(name string, kind model.FindingKind, reason string) *finding {
	f := s.add(model.PackageObject(name), model.Ref{Type: "package", Name: name}, kind, reason)
	f.subject = "packages"
	p := s.db.Installed(name)
	if p == nil {
		return f
	}
	if p.IsHeld {
		f.Reason += ", and held"
		set(f, "ensure", p.Version)
		set(f, "hold", true)
	}
	if s.db.IsInstalledSince(name, s.Since) {
		s.repeatInstall(f)
	}
	return f
}

// repeatInstall sets the package's properties from the options of the apt command that installed it.
func (s *survey) repeatInstall(f *finding) {
	var last dpkg.Command
	for _, c := range s.db.Commands {
		if slices.Contains(c.Installs, f.object.Name) {
			last = c
		}
	}
	if slices.Contains(last.Words, "--no-install-recommends") {
		set(f, "recommends", false)
	}
	if last.Removes != nil {
		set(f, "removals", true)
	}
	if last.Installs == nil && s.db.IsLogged(s.Since) || slices.ContainsFunc(last.Words, func(word string) bool { return path.Ext(word) == ".deb" }) {
		f.Notes = append(f.Notes, "it may have come from a file, which a new machine needs as its source")
	}
}

// findRemovedPackages finds packages that were explicitly removed with apt. It selects packages from the OS image or, if
// isBrought is set, later packages that an installed package would pull in again.
func (s *survey) findRemovedPackages(isBrought bool) {
	for _, c := range s.db.Commands {
		for _, name := range c.Removes {
			if !s.db.IsRemovedSince(name, s.Since) || kernelPackage().MatchString(name) || s.db.IsInstalledSince(name, s.Since) != isBrought ||
				!compilePatterns(c.Words...).MatchString(name) {
				continue
			}
			if isBrought && !slices.ContainsFunc(s.db.Packages, func(p *dpkg.Package) bool { return p.IsInstalled && slices.Contains(p.Brings, name) }) {
				continue
			}
			f := s.addPackage(name, model.FoundRemoved, "removed by hand")
			set(f, "ensure", "absent")
			if len(c.Removes) > 1 {
				set(f, "removals", true)
			}
		}
	}
}

// wantPackage returns the package to declare so that p gets installed on a new host, or nil if the base system has p. p may
// be nil.
func (s *survey) wantPackage(p *dpkg.Package) []model.Object {
	if p == nil {
		return nil
	}
	own, wanted := model.PackageObject(p.Name), s.wanted[p.Name]
	switch {
	case s.cover.owners[own] != nil || s.byObject[own] != nil:
		return []model.Object{own}
	case wanted == nil:
		return nil
	case s.db.IsInstalledSince(p.Name, s.Since), !p.IsBasic && !wanted.IsBasic && stem(wanted.Name) == stem(p.Name):
		return []model.Object{model.PackageObject(wanted.Name)}
	}
	return nil
}
