package project

import (
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/providers/journal"
)

// FromName returns a placeholder Loaded for a command that has only the manifest's name. formerName may be "".
func FromName(path, name, formerName string) *Loaded {
	return &Loaded{Path: path, FallbackIdentity: name, formerName: formerName}
}

// findIdentity returns the name or path under which the state is stored, or "". It works even if the manifest does not
// load.
func (l *Loaded) findIdentity() string {
	switch {
	case l.Whole != nil:
		return l.Whole.Identity
	case l.FallbackIdentity != "":
		return l.FallbackIdentity
	case l.Name != "":
		return l.Name
	}
	if head := RecoverHead(l.Source); head.HasName {
		return head.PlainName
	}
	return l.Source.Identity
}

// findFormerName returns the value of `renamed_from`, or "". It works even if the manifest does not load.
func (l *Loaded) findFormerName() string {
	switch {
	case l.Whole != nil && l.Whole.FormerName != "":
		return l.Whole.FormerName
	case mayHaveFormerName(l.Source):
		return RecoverHead(l.Source).PlainFormerName
	}
	return l.formerName
}

// LocateState returns the manifest's store in the state directory dir, even if the manifest does not load. After a rename,
// that is the previous name's store until an apply migrates it. If the name is unknown, the store's identity is empty.
func (l *Loaded) LocateState(dir string) (journal.Store, error) {
	return state.LocateRenamed(dir, l.findIdentity(), l.findFormerName())
}
