package edit

import (
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/textedit"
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
		pieces, target := p.editor.pieces[p.resolved], p.resolved
		if p.editor.isReused {
			target = p.editor.env.Disk.Real(p.path)
		}
		found = secrecy{
			hasSecret: slices.ContainsFunc(pieces, (*piece).containsSecret), isClosed: kit.IsInClosedDirectory(p.editor.env.Disk, target, p.dir),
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

// isExposed reports whether everyone can read the existing file, and no resource declares its mode.
func (p *piece) isExposed(f kit.File) bool {
	modes := p.editor.env.SecretFiles
	return f.Exists && !f.Private && !modes.HasMode(p.path) && !modes.HasMode(p.resolved) && !p.findSecrecy().isClosed
}

func (p *piece) describeExposure() string {
	return "it has a secret, and everyone can read " + p.path + `; declare a file resource for that path with mode: "0600", ` +
		`and set owner to the user who reads it; mode: "0644" keeps it readable`
}

// checkExposure refuses an edit that writes a secret into a file that everyone can read.
func (p *piece) checkExposure(f kit.File, r textedit.Result) error {
	if r.Kind == textedit.Removed || !p.insertsSecret() || !p.isExposed(f) {
		return nil
	}
	return errors.New(p.describeExposure())
}

// reportExposure adds a message to d if the unchanged text has a secret, and everyone can read it.
func (p *piece) reportExposure(d *model.Decision, f kit.File) {
	text := strings.TrimSpace(p.text)
	if text != "" && p.insertsSecret() && strings.Contains(f.Text, text) && p.isExposed(f) {
		kit.ReportExposure(d, p.describeExposure(), p.sensitive || p.value.InsertsSecret(p.editor.env.RedactDeclared))
	}
}
