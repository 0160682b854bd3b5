package resolve

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
)

// maxLinks is how many links may lead to a path. More of them are a loop.
const maxLinks = 40

// declaredLinks finds where paths lead over the links that a manifest declares.
type declaredLinks struct {
	targets map[string]string // by the path of the link
	known   map[string]string // directories that were asked for
}

func newDeclaredLinks(in entry.Entries) *declaredLinks {
	l := &declaredLinks{targets: map[string]string{}, known: map[string]string{}}
	for _, p := range in.Occupied {
		if p.Target != "" && len(p.Path) <= entry.MaxPath && len(p.Target) <= entry.MaxPath {
			l.targets[p.Path] = p.Target
		}
	}
	return l
}

// follow returns a path without the declared links on the way to it.
func (l *declaredLinks) follow(path string) string {
	if len(l.targets) == 0 || len(path) > entry.MaxPath {
		return path
	}
	return joinClean(l.followDir(filepath.Dir(path), maxLinks), filepath.Base(path))
}

// trace returns a path, and each further path that a reader of it passes over declared links.
func (l *declaredLinks) trace(path string) []string {
	paths := []string{path}
	for len(paths) <= maxLinks {
		next, isLink := l.targets[path]
		if !isLink {
			next = l.follow(path)
		}
		if next == path {
			break
		}
		path, paths = next, append(paths, next)
	}
	return paths
}

func (l *declaredLinks) followDir(dir string, most int) string {
	if real, ok := l.known[dir]; ok || most == 0 {
		if !ok {
			return dir
		}
		return real
	}
	real := dir
	if up := filepath.Dir(dir); up != dir {
		real = joinClean(l.followDir(up, most), filepath.Base(dir))
	}
	if target, ok := l.targets[real]; ok {
		real = l.followDir(target, most-1)
	}
	if len(real) > entry.MaxPath { // a link into itself; no system follows it
		real = dir
	}
	l.known[dir] = real
	return real
}

// joinClean joins a clean directory and a name. filepath.Join would read the whole path again.
func joinClean(dir, name string) string {
	const separator = string(filepath.Separator)
	return strings.TrimSuffix(dir, separator) + separator + strings.TrimPrefix(name, separator)
}

// refuseSecondPaths refuses an entry that two resources declare under two paths, one
// of them over a declared link: each would undo the work of the other. The types
// refuse a path that is declared twice.
func refuseSecondPaths(in entry.Entries, sink *entry.Sink) {
	links := newDeclaredLinks(in)
	if len(links.targets) == 0 {
		return
	}
	first := make(map[string]int, len(in.Occupied)) // indexes of in.Occupied, by the path without links
	for i, p := range in.Occupied {
		real := links.follow(p.Path)
		other, taken := first[real]
		if !taken {
			first[real] = i
			continue
		}
		o := in.Occupied[other]
		if o.Path == p.Path || o.Resource == p.Resource || areTasks(in, o.Resource, p.Resource) {
			continue
		}
		r := &in.Resources[p.Resource]
		message := fmt.Sprintf("%s is already declared by %s at %s, as %s", p.Path, in.IDs[o.Resource], entry.Line(in.Resources[o.Resource].Pos), o.Path)
		problem := entry.Subject{ID: in.IDs[p.Resource]}.Problem(r.Pos, message, "a declared link leads there: declare all of it in one place")
		sink.RefuseValue(problem, r.Origin.Values)
	}
}
