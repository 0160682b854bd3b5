package kit

import (
	"path/filepath"
	"sync"
)

// TreeOwner is the owner and the group that a resource gives to everything below a directory.
type TreeOwner struct{ Owner, Group string }

// TreeOwners records the directories that have `recurse_owner`. A resource that fills such a directory runs later, so it
// must set that owner on its own files. A nil *TreeOwners is empty.
type TreeOwners struct{ byDirectory sync.Map }

// Declare records the owner of everything below a directory.
func (t *TreeOwners) Declare(dir string, owner TreeOwner) {
	if t != nil {
		t.byDirectory.Store(dir, owner)
	}
}

// Find returns the owner declared for the nearest directory at or above path.
func (t *TreeOwners) Find(path string) TreeOwner {
	for ; t != nil && path != filepath.Dir(path); path = filepath.Dir(path) {
		if owner, ok := t.byDirectory.Load(path); ok {
			return owner.(TreeOwner)
		}
	}
	return TreeOwner{}
}
