package file

import (
	"fmt"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// hidePrivate returns the diff of one path without the lines that were read from a file that other users cannot read.
// The result goes into Decision.ShownDiff, because holds and saved plans have to see the whole change.
func (f *file) hidePrivate(diff, from string, p *desired, wasPrivate bool) string {
	switch {
	case diff == "":
	case p.hasPrivateSource:
		return fmt.Sprintf("--- %s\n+++ %s\nnot shown: other users cannot read its source\n", from, p.path)
	case wasPrivate:
		return kit.HideRemovedLines(diff, f.w.Redact)
	}
	return diff
}

// wasPrivate reports whether the path is a file that other users cannot read.
func (c *comparison) wasPrivate() bool {
	return c.have.Kind == disk.Regular && kit.IsPrivate(c.have.Mode)
}

// chooseSecretMode returns the default mode of a new file if the manifest inserts a secret into it, or else nil.
func (f *file) chooseSecretMode() *uint32 {
	switch {
	case f.sensitive:
		return new(uint32(0o600))
	case f.mode != nil || !f.insertsSecret():
		return nil
	case f.group != "":
		return new(uint32(0o640))
	}
	return new(uint32(0o600))
}

// hasSecretContent reports whether the declared content or the copied source has a secret.
func (f *file) hasSecretContent() bool {
	return f.declaresSecret() || f.copiesSecret(&comparison{desired: f.desired()})
}

func (f *file) insertsSecret() bool { return f.content != nil && f.declared.InsertsSecret(f.w.Redact) }
