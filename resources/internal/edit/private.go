package edit

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/textedit"
)

// secrecy lists the reasons to omit context lines from a file's diffs.
type secrecy struct {
	hasSecret bool // a line or block for the file contains a secret
	isClosed  bool // a parent directory is not world-searchable

	insertsSecret   bool // a line or block is sensitive, or has a secret in an inserted value
	isKeptFromState bool // a line or block is sensitive, or has a secret that the state must not contain
}

// findSecrecy caches its result per file.
func (p *piece) findSecrecy() secrecy {
	found, ok := p.editor.secrecy.Load(p.resolved)
	if !ok {
		pieces := p.editor.pieces[p.resolved]
		found = secrecy{
			hasSecret: slices.ContainsFunc(pieces, (*piece).containsSecret), isClosed: p.isInClosedDirectory(),
			insertsSecret:   slices.ContainsFunc(pieces, (*piece).insertsSecret),
			isKeptFromState: slices.ContainsFunc(pieces, (*piece).isKeptFromState),
		}
		p.editor.secrecy.Store(p.resolved, found)
	}
	return found.(secrecy)
}

func (p *piece) isKeptFromState() bool { return p.sensitive || p.editor.env.IsKeptFromState(p.text) }

func (p *piece) insertsSecret() bool {
	return p.sensitive || p.value.InsertsSecret(p.editor.env.Redact)
}

// createsPrivate reports whether a file that this edit creates gets mode 0600. A later edit may add the secret.
func (p *piece) createsPrivate() bool { return p.create && p.findSecrecy().insertsSecret }

// noteExposure returns a note if the edit writes a secret into an existing file. f must not be private.
func (p *piece) noteExposure(f kit.File, r textedit.Result) []string {
	if !f.Exists || r.Kind == textedit.Removed || !p.insertsSecret() {
		return nil
	}
	return []string{"it has a secret, and everyone can read " + p.path +
		`; declare a file resource for that path with mode: "0600", and set owner to the user who reads it`}
}

// isInClosedDirectory reports whether a parent directory denies other users access to the file. Above the file's own
// directory, directories that also contain the manifest are ignored, because projects often live in a private home.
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
