package systemd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/units"
)

// directories hold unit files. The first directory that has a unit wins.
var directories = []string{
	"/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system",
}

// findUnits returns the units as their files describe them, for a system where systemd does not run.
func findUnits(names []string) []units.Unit {
	list := make([]units.Unit, len(names))
	for i, name := range names {
		list[i] = units.Unit{Name: name, ID: name, Load: "not-found", Active: "inactive"}
		fragment := findFragment(name)
		if fragment == "" {
			continue
		}
		// ReadFileStates replaces the word.
		list[i].Load, list[i].File, list[i].Fragment, list[i].Linked = "loaded", "unread", fragment, linkedFile(fragment)
	}
	return list
}

// findFragment returns the path of a unit's file, or that of its template, "" for none.
func findFragment(name string) string {
	for _, file := range []string{name, units.Template(name)} {
		for _, dir := range directories {
			path := filepath.Join(dir, file)
			if _, err := os.Lstat(path); err == nil && file != "" {
				return path
			}
		}
	}
	return ""
}

// isScript reports whether a SysV script stands for a unit.
func isScript(name string) bool {
	_, err := os.Stat(filepath.Join("/etc/init.d", strings.TrimSuffix(name, ".service")))
	return err == nil && findFragment(name) == ""
}

// linkedFile returns the file to which a unit file in /etc links, "" for a file in its
// place and for a mask. systemctl disable removes such a link, and with it the unit.
func linkedFile(fragment string) string {
	if !strings.HasPrefix(fragment, directories[0]+"/") {
		return ""
	}
	target, err := os.Readlink(fragment)
	if err != nil || target == os.DevNull || slices.Contains(directories, filepath.Dir(target)) {
		return ""
	}
	if !filepath.IsAbs(target) {
		target = filepath.Join(filepath.Dir(fragment), target)
	}
	return target
}

// findLinked is linkedFile for a loaded unit. systemd 239 names the target of the link as its file.
func findLinked(id, fragment string) string {
	if target := linkedFile(fragment); target != "" || fragment == "" || slices.Contains(directories, filepath.Dir(fragment)) {
		return target
	}
	if linkedFile(findFragment(id)) == fragment {
		return fragment
	}
	return ""
}

// hasNewDropIn reports whether a unit has drop-ins of which systemd has loaded none.
// It does not notice the first one itself: NeedDaemonReload looks only into directories
// that were there when the unit was loaded (seen with systemd 252).
func hasNewDropIn(id, loaded string) bool {
	// A file of this name in another directory may have taken its place.
	return slices.ContainsFunc(findDropIns(id), func(path string) bool { return !strings.Contains(loaded, "/"+filepath.Base(path)) })
}

// findHidden returns the state that a masked unit has without its mask: enabled, disabled or
// static, and masked when there is no other file.
func findHidden(name string) string {
	for _, file := range []string{name, units.Template(name)} {
		for _, dir := range directories {
			text, err := os.ReadFile(filepath.Join(dir, file))
			switch {
			case err != nil || len(text) == 0: // a mask reads as an empty file
			case isWanted(name):
				return "enabled"
			case strings.Contains("\n"+string(text), "\n[Install]"):
				return "disabled"
			default:
				return "static"
			}
		}
	}
	return "masked"
}

// isStillEnabled reports whether the files agree that a unit is enabled, so that no process
// has to tell: its link is there, and no other file or mask has taken the place of its own.
func isStillEnabled(u *units.Unit) bool {
	now, err := os.Stat(findFragment(u.ID))
	loaded, missing := os.Stat(u.Fragment)
	return err == nil && missing == nil && os.SameFile(now, loaded) && isWanted(u.ID)
}

// isWanted reports whether another unit starts this one at boot.
func isWanted(name string) bool {
	for _, pattern := range []string{"*.wants", "*.requires"} {
		dirs, _ := filepath.Glob(filepath.Join(directories[0], pattern)) // the pattern is valid
		for _, dir := range dirs {
			if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
				return true
			}
		}
	}
	return false
}

// Names returns the names of all unit files, and of the units that stand for SysV scripts.
func Names() []string {
	var names []string
	for _, dir := range append([]string{"/etc/init.d"}, directories...) {
		entries, _ := os.ReadDir(dir) // a directory that is missing has no units
		for _, e := range entries {
			if dir == "/etc/init.d" || units.Suffix(e.Name()) != "" {
				names = append(names, units.FullName(e.Name()))
			}
		}
	}
	return names
}
