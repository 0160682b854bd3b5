package payload

import (
	"context"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/model"
)

// NoteSubmodules returns a note for each outdated git submodule whose files are sent to a host.
func (p *Payload) NoteSubmodules(ctx context.Context) model.Problems {
	if p.IsLocal { // a local run produces these notes when it loads the manifest
		return nil
	}
	return checkout.NoteSubmodules(ctx, p.Path, p.joinNeeds().Named)
}

// NoteIgnoredBySubmodules returns a note listing files that are sent although a git submodule ignores them. The names are
// escaped for .settleignore. Call it after Check.
func (p *Payload) NoteIgnoredBySubmodules(ctx context.Context, listsAll bool) model.Problems {
	var lines []string
	for _, name := range p.site.ListIgnoredBySubmodules(ctx, p.joinNeeds()) {
		lines = append(lines, bundle.QuoteName(name))
	}
	if len(lines) == 0 {
		return nil
	}
	list := strings.Join(lines, ", ")
	if short := listNames(lines); !listsAll && short != list {
		list = short + " (-v lists all)"
	}
	ignoreFile := filepath.Join(filepath.Dir(p.Path), bundle.IgnoreFile)
	return model.Problems{{Pos: model.Pos{File: p.Path}, Note: true, IsAlert: true, Advice: model.Advice{
		Message:    "the hosts get files that a submodule ignores: " + list,
		Suggestion: "to leave one out, add its path as a line to " + ignoreFile + "; if the hosts need it, add it with ! in front",
	}}}
}

// joinNeeds returns the paths that the manifest needs on any host.
func (p *Payload) joinNeeds() (needs site.Needs) {
	for _, found := range p.checked {
		needs = needs.Join(found.Needs)
	}
	return needs
}
