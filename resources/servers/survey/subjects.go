package survey

import (
	"bytes"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/dpkg"
)

// movePackages moves each package into the YAML file that has its configuration, so that deleting that file removes both. A
// package that something else uses stays in packages.yaml and is installed first; otherwise apt might choose another
// provider, or a service might not start.
func (s *survey) movePackages(chosen []*finding) {
	seen := map[string]bool{}
	for _, first := range chosen {
		if seen[first.subject] || slices.Contains(subjects, first.subject) {
			continue
		}
		seen[first.subject] = true
		own := s.listPackagesOf(chosen, first.subject)
		brought := slices.DeleteFunc(slices.Clone(s.db.Packages), func(p *dpkg.Package) bool {
			return s.wanted[p.Name] == nil || !slices.Contains(own, model.PackageObject(s.wanted[p.Name].Name))
		})
		uses := func(f *finding) bool { return f.subject != first.subject && usesSubject(f, first, own, brought) }
		if s.hasDependents(own, brought) || slices.ContainsFunc(chosen, uses) {
			continue
		}
		for _, o := range own {
			s.byObject[o].subject = first.subject
		}
	}
}

// listPackagesOf returns the manually installed packages that the output file subject requires or is named after.
func (s *survey) listPackagesOf(chosen []*finding, subject string) (own []model.Object) {
	for _, p := range chosen {
		if p.object.Kind != model.ObjectPackage || !s.isOwnable(p) {
			continue
		}
		requires := func(f *finding) bool { return f.subject == subject && slices.Contains(f.requires, p.object) }
		if stem(p.object.Name) == subject || slices.ContainsFunc(chosen, requires) {
			own = append(own, p.object)
		}
	}
	return own
}

// hasDependents reports whether a newly installed package that is not in brought depends on a package in own.
func (s *survey) hasDependents(own []model.Object, brought []*dpkg.Package) bool {
	return slices.ContainsFunc(s.db.Packages, func(p *dpkg.Package) bool {
		isOther := p.IsInstalled && s.db.IsInstalledSince(p.Name, s.Since) && !slices.Contains(brought, p)
		return isOther && slices.ContainsFunc(own, func(o model.Object) bool { return p.AsksFor(s.db.Installed(o.Name)) })
	})
}

// usesSubject reports whether f may need the packages that would move to first's output file.
func usesSubject(f, first *finding, own []model.Object, brought []*dpkg.Package) bool {
	objects := slices.Concat(f.needs, f.requires)
	switch {
	case slices.ContainsFunc(objects, func(o model.Object) bool { return slices.Contains(own, o) }):
		return true
	case f.object.Kind == model.ObjectPackage: // f must be removed after the package that pulls it in is installed
		return f.Kind == model.FoundRemoved && slices.ContainsFunc(brought, func(p *dpkg.Package) bool { return slices.Contains(p.Brings, f.object.Name) })
	case compareSubjects(f, first) > 0:
		return false
	}
	return f.mentions(first.subject) || slices.ContainsFunc(append(objects, f.object), func(o model.Object) bool {
		isAccount := o.Kind == model.ObjectUser || o.Kind == model.ObjectGroup
		return isAccount && slices.ContainsFunc(brought, func(p *dpkg.Package) bool { return p.MayMakeAccount(o.Name) })
	})
}

// mentions reports whether word appears in a service's configuration file, or in a path in f's properties. For example, a
// fail2ban jail mentions nginx's log, and a user mentions a shell.
func (f *finding) mentions(word string) bool {
	if f.file != nil {
		return len(f.notifies) > 0 && bytes.Contains(f.file.content, []byte(word))
	}
	return slices.ContainsFunc(f.drafts[0].Settings, func(s model.Setting) bool { return bytes.Contains(s.Value, []byte("/"+word)) })
}
