package survey

import (
	"bytes"
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/resources/servers/dpkg"
)

var namedPath = model.Pattern(`(?:^|[\s="':(<>,])-?(/[\w.@+-]+(?:/[\w.@+-]+)*)`)

// listNamed returns a symlink's target, or the absolute paths that a text file mentions outside comments.
func (f *file) listNamed() (names []string) {
	switch {
	case path.IsAbs(f.target):
		return []string{path.Clean(f.target)}
	case f.target != "":
		return []string{path.Join(path.Dir(f.path), f.target)}
	case bytes.IndexByte(f.content, 0) >= 0:
		return nil
	}
	for line := range strings.Lines(string(f.content)) {
		line = strings.TrimSpace(line)
		if !strings.Contains(line, "/") || line[0] == '#' || line[0] == ';' {
			continue
		}
		for _, match := range namedPath().FindAllStringSubmatch(line, -1) {
			names = append(names, path.Clean(match[1]))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// isRead reports whether to follow the paths that the file mentions: it is configuration, a cron job or a script. Files
// that a web application may have written must not steer the scan to other files.
func (f *file) isRead() bool {
	return disk.IsWithin(f.path, "/etc") || path.Dir(f.path) == crontabDir || findUnit(f.path) != "" ||
		f.Mode&0o100 != 0 && (f.UID == 0 || !disk.IsWithin(f.path, "/var/www"))
}

// followPaths examines the paths mentioned in the files found so far, and their parent directories.
func (s *survey) followPaths(ctx context.Context) {
	for i := 0; i < len(s.all) && !s.Since.IsZero(); i++ {
		f := s.all[i].file
		if f == nil || s.all[i].isAside || !f.isRead() {
			continue
		}
		f.named = f.listNamed()
		for _, name := range f.named {
			s.follow(ctx, f, resolve(name))
		}
	}
}

func (s *survey) follow(ctx context.Context, from *file, name string) {
	isAbove := func(dir string) bool { return disk.IsWithin(name, dir) }
	if notFollowed().MatchString(name) || certbotState().MatchString(name) || slices.ContainsFunc(s.trees, isAbove) {
		return
	}
	for _, o := range slices.Backward(append([]model.Object{model.PathObject(name)}, listParents(name)...)) {
		f := &file{Dated: dates(o.Name), path: o.Name}
		switch {
		case s.visited[f.path] || s.db.Holders(f.path) != nil || s.cover.isOwn(f.path):
		case f.Kind != disk.Directory:
			if f.isConfiguration() {
				s.visit(ctx, f.path)
			}
		case s.isImplied(f):
		case isForType(f.path), from.has("WorkingDirectory="+f.path) && !disk.IsWithin(f.path, "/var"):
			s.visit(ctx, f.path)
			return
		case s.cover.hasPath(from.path), from.has("Directory=" + path.Base(f.path)): // systemd creates a unit's StateDirectory itself
		case s.isNewDirectory(f):
			s.visited[f.path] = true
			s.addDataDirectory(f, from.path+" names it")
		}
	}
}

func (f *file) has(line string) bool { return bytes.Contains(f.content, []byte(line+"\n")) }

var configurationName = model.Pattern(`(\.(sh|py|pl|rb|php|js|conf|cnf|cfg|ini|ya?ml|toml|env|pem|crt|key|zone)|/(db)?\.[^/]+)$|^/usr/`)

// isConfiguration reports whether a file outside the scanned directories looks like a program or configuration, rather than
// a job's output.
func (f *file) isConfiguration() bool {
	return f.Mode&0o100 != 0 || configurationName().MatchString(f.path)
}

// connectFiles assigns each found file its required package, its output YAML file, and the services and commands to notify.
func (s *survey) connectFiles() {
	for _, f := range s.all {
		if f.file != nil && !f.isAside && f.file.Kind != disk.Missing {
			s.addParents(f.file.path)
		}
	}
	found := slices.DeleteFunc(slices.Clone(s.all), func(f *finding) bool { return f.file == nil || f.isAside })
	for _, f := range found {
		s.connect(f)
	}
	for _, f := range found {
		s.connectNamed(f)
	}
	for _, f := range found {
		if disk.IsWithin(f.file.path, "/etc") {
			f.subject = cmp.Or(f.subject, "system")
		}
		f.subject = cmp.Or(f.subject, "apps")
	}
}

func nameSubject(p *dpkg.Package, wanted []model.Object) string {
	if wanted == nil {
		return "system"
	}
	return strings.TrimPrefix(stem(p.Name), "lib")
}

var aptSource = patterns(`/etc/apt /usr/share/keyrings`)

func (s *survey) connect(f *finding) {
	name := f.file.path
	unit, p := findUnit(name), s.findPackage(name)
	switch {
	case unit != "":
		s.notify(f, unit)
		f.subject = "apps"
		for _, o := range f.notifies {
			f.subject, s.byObject[o].needs = s.byObject[o].subject, append(s.byObject[o].needs, f.object)
		}
		return
	case aptSource().MatchString(name) && s.db.Conffiles[name].Sum == "":
		f.subject = "packages"
		return
	case disk.IsWithin(name, "/etc/ssl"):
		return // connectNamed assigns it to the service that refers to it
	}
	s.notifyCommand(f)
	if p == nil {
		return
	}
	f.requires = s.wantPackage(p)
	f.subject = nameSubject(p, f.requires)
	for _, service := range s.listServices(p, name) {
		s.notify(f, service)
	}
}

// unwatched matches files that notify no service: they are reread on each use, or their daemon must not be restarted.
var unwatched = patterns(`/var /etc/cron* /etc/pam.d /etc/logrotate.d /etc/apt /etc/network /etc/dbus-1 /etc/cloud /etc/ssh/ssh_config* /etc/ufw/applications.d`)

// listServices returns the enabled services to notify when p's file changes. These are p's services or, if it has none, the
// services from the same source package.
func (s *survey) listServices(p *dpkg.Package, name string) (services []string) {
	switch {
	case unwatched().MatchString(name):
		return nil
	case strings.HasPrefix(p.Name, "libapache2-"):
		return []string{"apache2.service"}
	case p.Source == "systemd":
		daemon, _, _ := strings.Cut(strings.TrimPrefix(name, "/etc/systemd/"), ".")
		if slices.Contains([]string{"journald", "timesyncd", "resolved"}, daemon) {
			return []string{"systemd-" + daemon + ".service"}
		}
		return nil
	}
	for _, other := range s.db.Packages {
		if other == p || p.Services == nil && other.Source == p.Source {
			services = append(services, other.Services...)
		}
	}
	return slices.DeleteFunc(services, func(unit string) bool {
		short := strings.TrimSuffix(unit, ".service")
		return glob(unitDir+"/*.wants/"+unit, unitDir+"/*.wants/"+short+".socket", "/etc/rc2.d/S??"+short) == nil
	})
}

// notifyCommand makes the file notify the command that activates it, such as postmap. A Postfix map's .db file is rebuilt
// rather than captured, because it would expose passwords in clear text.
func (s *survey) notifyCommand(f *finding) {
	name := f.file.path
	var argv []string
	switch {
	case name == "/etc/aliases" && exists(name+".db"):
		argv = []string{"newaliases"}
	case disk.IsWithin(name, "/etc/postfix") && exists(name+".db"):
		argv = []string{"postmap", name}
	case strings.HasPrefix(name, "/etc/sysctl.") && path.Ext(name) == ".conf" && f.file.content != nil:
		argv = []string{"sysctl", "--ignore", "--load=" + name}
	case disk.IsWithin(name, "/usr/local/share/ca-certificates"):
		argv = []string{"update-ca-certificates"}
	case strings.HasPrefix(name, "/etc/default/grub") && exists("/boot/grub/grub.cfg"):
		argv = []string{"update-grub"}
	default:
		return
	}
	o := model.Object{Kind: objectCommand, Name: posix.Join(argv)}
	command := s.add(o, model.Ref{Type: o.Kind, Name: o.Name}, model.FoundNew, "")
	command.isUnlisted, f.notifies = true, append(f.notifies, o)
	set(command, "refreshonly", true)
	set(command, "undo", "again")
}

// connectNamed makes the files that f mentions notify the same services as f. For a mentioned directory, f requires the
// directory instead, so that deleting f's resource also deletes the dependency.
func (s *survey) connectNamed(f *finding) {
	services := slices.DeleteFunc(slices.Clone(f.notifies), func(o model.Object) bool { return o.Kind != model.ObjectUnit })
	for _, name := range f.file.named {
		other := s.findNearest(name)
		switch {
		case other == nil || other == f:
		case other.file != nil && other.file.Kind == disk.Directory, other.file == nil && findUnit(f.file.path) == "":
			f.needs = append(f.needs, other.object)
			if len(services) > 0 && !disk.IsWithin(f.file.path, other.object.Name) {
				f.requires = append(f.requires, other.object)
			}
		default:
			other.subject = cmp.Or(other.subject, f.subject)
			other.notifies = append(other.notifies, services...)
		}
	}
}

// findNearest returns the finding for a path or its nearest parent directory, or nil.
func (s *survey) findNearest(name string) *finding {
	for ; name != "/"; name = path.Dir(name) {
		f := cmp.Or(s.speakers[name+"/"], s.byObject[model.PathObject(name)])
		if f != nil {
			return f
		}
	}
	return nil
}
