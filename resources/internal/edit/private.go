package edit

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model/disk"
)

// secrecy is why the diffs of a file leave out the lines around an edit.
type secrecy struct {
	hasSecret bool // one of its edits holds a secret
	isClosed  bool // others may not enter one of its directories
}

// findSecrecy answers once for each file.
func (p *piece) findSecrecy() secrecy {
	found, ok := p.editor.secrecy.Load(p.resolved)
	if !ok {
		found = secrecy{slices.ContainsFunc(p.editor.pieces[p.resolved], (*piece).containsSecret), p.isInClosedDirectory()}
		p.editor.secrecy.Store(p.resolved, found)
	}
	return found.(secrecy)
}

// isInClosedDirectory reports whether a directory keeps others from the file. Above the file's own
// directory, those that also hold the manifest do not count: a site is often in a private home.
func (p *piece) isInClosedDirectory() bool {
	const othersEnter = 0o001
	for dir := path.Dir(p.resolved); dir != path.Dir(dir); dir = path.Dir(dir) {
		if dir != path.Dir(p.resolved) && disk.IsWithin(p.dir, dir) {
			break
		}
		if found, err := p.editor.env.Disk.Look(dir); err == nil && found.Kind == disk.Directory && found.Mode&othersEnter == 0 {
			return true
		}
	}
	return false
}
