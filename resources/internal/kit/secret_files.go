package kit

import (
	"slices"
	"sync"
)

// SecretFiles records the files that `file`, `line` and `block` write a secret into, so that an archive keeps them out
// of the backup. It also records the files with a declared mode, which may be readable despite a secret. A nil *SecretFiles is empty.
type SecretFiles struct {
	mu     sync.Mutex
	byPath map[string][]func() bool
	modes  sync.Map // the keys are the paths with a declared mode
}

// Declare records a resource that writes to path. hasSecret is called later, when all secrets are known.
func (s *SecretFiles) Declare(path string, hasSecret func() bool) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byPath == nil {
		s.byPath = map[string][]func() bool{}
	}
	s.byPath[path] = append(s.byPath[path], hasSecret)
}

// Has reports whether any resource writes a secret to path.
func (s *SecretFiles) Has(path string) bool {
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.byPath[path], func(hasSecret func() bool) bool { return hasSecret() })
}

// DeclareMode records that a `file` resource declares the mode of path.
func (s *SecretFiles) DeclareMode(path string) {
	if s != nil {
		s.modes.Store(path, true)
	}
}

// HasMode reports whether a `file` resource declares the mode of path.
func (s *SecretFiles) HasMode(path string) (has bool) {
	if s != nil {
		_, has = s.modes.Load(path)
	}
	return has
}
