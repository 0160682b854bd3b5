package joblog

import (
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
)

// Sections puts the output of a resource into a collapsible section of GitLab's log. Sections cannot
// overlap, so they are only for resources that run one at a time. A nil Sections writes nothing.
type Sections struct {
	Console *terminal.Console

	mu         sync.Mutex
	isParallel bool
	current    string // the id of the resource whose section is open, or ""
	count      int    // sections opened so far; makes their names unique
}

// SetParallel sets whether the resources of the next manifest may run in parallel.
func (s *Sections) SetParallel(isParallel bool) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isParallel = isParallel
}

// Open starts the section of a resource, and reports whether it has written the title.
// It does nothing while a section is open.
func (s *Sections) Open(id, title string) bool {
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isParallel || s.current != "" {
		return false
	}
	s.current = id
	s.count++
	s.Console.PrintMark(render.SectionStart(id, title, s.count, time.Now()))
	return true
}

// Close ends the section of a resource, if it is open.
func (s *Sections) Close(id string) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current == id {
		s.Console.PrintMark(render.SectionEnd(id, s.count, time.Now()))
		s.current = ""
	}
}
