package survey

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/servers/dpkg"
)

func glob(patterns ...string) (all []string) {
	for _, pattern := range patterns {
		names, _ := filepath.Glob(pattern)
		all = append(all, names...)
	}
	return all
}

// findRemovals finds the files and symlinks that a package installs, but that are missing.
func (s *survey) findRemovals() {
	explained := map[string]bool{}
	for _, name := range s.listExpected() {
		dir := path.Dir(name)
		for !exists(dir) {
			dir = path.Dir(dir)
		}
		switch {
		case exists(name) || !dates(dir).Modified.After(s.Since):
			continue
		case s.wasThere(name):
			s.addFile(&file{path: name}, model.FoundRemoved, "its package makes it")
		default:
			s.addFile(&file{path: name}, model.FoundUnsure, "it is gone, but the image may have lacked it")
		}
		explained[dir] = true
	}
	s.findLostEntries(explained)
}

// lostEntries is the object kind for a directory from which something unknown was removed. No resource is written for it.
const lostEntries = "entries"

func (s *survey) findLostEntries(explained map[string]bool) {
	for _, dir := range slices.Sorted(maps.Keys(s.visited)) {
		isDropIns := strings.HasSuffix(dir, ".d") || strings.HasSuffix(dir, "-enabled")
		if isDropIns && !explained[dir] && !derived().MatchString(dir) && s.hasLostEntry(dir) {
			f := s.add(model.Object{Kind: lostEntries, Name: dir}, model.Ref{Type: "file", Name: dir}, model.FoundUnsure, "something may have been removed here")
			f.obstacle = "declare what is gone with ensure: absent"
		}
	}
}

// wasThere reports whether a missing file probably existed at or after first boot: its package was installed later, or its
// directory was modified by hand.
func (s *survey) wasThere(name string) bool {
	p, dir := s.findPackage(name), path.Dir(name)
	return p != nil && (s.db.IsInstalledSince(p.Name, s.Since) || s.isByHand(dir, dates(dir).Modified))
}

// apachePage is Apache's default page. Its removal is captured, because it would shadow index.php on a new host.
const apachePage = "/var/www/html/index.html"

// findPackage returns the package that must be installed before the file is written, or nil.
func (s *survey) findPackage(name string) *dpkg.Package {
	switch {
	case name == apachePage:
		return s.db.Installed("apache2")
	case path.Dir(name) == crontabDir:
		return s.db.Installed("cron")
	}
	return s.db.FindOwner(name)
}

var phpPriority = model.Pattern(`priority=(\d+)`)

// listExpected returns dpkg's conffiles, and the symlinks that nginx, Apache and PHP create on installation.
func (s *survey) listExpected() []string {
	names := []string{}
	for name, c := range s.db.Conffiles {
		if c.IsExpected {
			names = append(names, name)
		}
	}
	for link, target := range map[string]string{
		apachePage:                                    "/etc/apache2/apache2.conf",
		"/etc/nginx/sites-enabled/default":            "/etc/nginx/sites-available/default",
		"/etc/apache2/sites-enabled/000-default.conf": "/etc/apache2/sites-available/000-default.conf",
	} {
		if s.db.Conffiles[target].IsExpected {
			names = append(names, link)
		}
	}
	for kind, dir := range map[string]string{"module": "mods", "conf": "conf"} {
		for _, marker := range glob("/var/lib/apache2/"+kind+"/disabled_by_admin/*", "/var/lib/apache2/"+kind+"/enabled_by_maint/*") {
			stem := "/etc/apache2/" + dir + "-available/" + path.Base(marker)
			for _, target := range glob(stem+".conf", stem+".load") {
				names = append(names, strings.Replace(target, "-available/", "-enabled/", 1))
			}
		}
	}
	for _, marker := range glob("/var/lib/php/modules/*/*/disabled_by_admin/*") {
		words := strings.Split(marker, "/")
		dir, module := "/etc/php/"+words[5], words[8]+".ini"
		text, _ := os.ReadFile(dir + "/mods-available/" + module) // a missing module has no symlink
		for _, match := range phpPriority().FindAllStringSubmatch(string(text), 1) {
			names = append(names, path.Join(dir, words[6], "conf.d", match[1]+"-"+module))
		}
	}
	slices.Sort(names)
	return names
}

// hasLostEntry reports whether something seems to have been deleted by hand from a package's directory: no remaining entry
// explains its modification time.
func (s *survey) hasLostEntry(dir string) bool {
	d := dates(dir)
	if d.Kind != disk.Directory || s.db.Holders(dir) == nil || !s.db.IsLogged(d.Modified) || !s.isByHand(dir, d.Modified) {
		return false
	}
	const editing = 10 * time.Minute // editors delete their temporary files on exit
	return !slices.ContainsFunc(glob(dir+"/*"), func(name string) bool {
		changed := dates(name).Changed
		return d.Modified.Sub(changed) < time.Second || d.Modified.Sub(changed) < editing && s.isByHand(name, changed)
	})
}
