package repository

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// leftover prunes a repository that settle added and the manifest no longer declares.
type leftover struct {
	*repository
	proofs []string
}

func (m *machine) remove(l model.Leftover) model.Spec {
	if slices.Contains(l.Proofs, listedProof) {
		return &listed{machine: m, line: l.Name, absent: true, backsUp: m.BackupDir != ""}
	}
	r := &repository{machine: m, id: l.Name, absent: true, backsUp: m.BackupDir != ""}
	if len(l.Proofs) > 0 {
		r.provider, _, _ = strings.Cut(l.Proofs[len(l.Proofs)-1], " ")
	}
	return leftover{r, l.Proofs}
}

// Check plans the removal, unless the source file was modified since settle wrote it, or another resource now uses the
// repository's files.
func (l leftover) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	s, err := l.compare(ctx, ask)
	if err != nil {
		return model.Decision{}, err
	}
	if s.source.Exists && !slices.Contains(l.proofs, l.prove(s.manager, s.source.Text)) {
		return model.Decision{
			Keep: s.source.Path + " was changed since settle wrote it",
		}, nil
	}
	for _, path := range []string{s.source.Path, s.keyring.Path} {
		if ask.Owner == nil || path == "" {
			continue
		}
		if owner := ask.Owner(model.PathObject(path)); owner != "" && (s.source.Exists || s.keyring.Exists) {
			return model.Decision{Keep: owner + " still needs " + path}, nil
		}
	}
	d, err := l.repository.Check(ctx, ask)
	if d.Act { // show only paths: the URL may have a secret that is no longer redacted
		d.Diff = "- " + s.source.Path + "\n"
		for _, f := range []managed{s.keyring, s.pin} {
			if f.Exists {
				d.Diff += "- " + f.Path + "\n"
			}
		}
	}
	return d, err
}
