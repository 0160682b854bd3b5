// Package redact hides the secrets that a manifest does not declare. There are two kinds, and each has its own [Set]:
//
//   - Masks are values that a command declares while it runs, with a line ::add-mask::VALUE. They are hidden
//     everywhere. See [Set.CollectMasks].
//   - Environment variables with a name such as NPM_TOKEN are probably secrets. Since that is a guess, they are
//     hidden only in what people read, and not in JSON or the state. See [ListEnvironSecrets].
//
// cmd/settle creates both sets, and the run and the publisher use them. The declared secrets have a separate
// redactor in project.Loaded, because they also decide what the state may store. These sets only change texts.
package redact

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// Set is a set of secret values that can grow while other goroutines use it. A nil Set is empty.
type Set struct {
	// OnAdd is called with the new values of each Add. It may be nil.
	OnAdd func(values []string)

	hasValues atomic.Bool // lets each line of output skip the lock while the set is empty

	mu       sync.Mutex
	values   map[string]bool
	redactor *secret.Redactor
	isStale  bool // values has grown since redactor was built
}

// Add adds values to the set. It does nothing to a nil Set.
func (s *Set) Add(values ...string) {
	if s == nil {
		return
	}
	if added := s.insert(values); len(added) > 0 && s.OnAdd != nil {
		s.OnAdd(added)
	}
}

// insert adds values without calling OnAdd, and returns the new ones.
func (s *Set) insert(values []string) (added []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, value := range values {
		if s.values[value] {
			continue
		}
		if s.values == nil {
			s.values = map[string]bool{}
		}
		s.values[value] = true
		s.isStale = true
		s.hasValues.Store(true)
		added = append(added, value)
	}
	return added
}

// current returns the redactor of all values so far, or nil if there is nothing to redact.
func (s *Set) current() *secret.Redactor {
	if s == nil || !s.hasValues.Load() {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isStale {
		s.redactor, _ = secret.New(slices.Collect(maps.Keys(s.values))) // values that are too short stay visible
		s.isStale = false
	}
	return s.redactor
}

// Redact returns text with *** in place of each value, and of the start of a value that a message has shortened.
func (s *Set) Redact(text string) string {
	redactor := s.current()
	return redactor.Redact(redactor.RedactCut(text))
}

// RedactLine is Redact for a line of output. It copies nothing if the set is empty.
func (s *Set) RedactLine(line []byte) []byte {
	if s.current() == nil {
		return line
	}
	return []byte(s.Redact(string(line)))
}

// RedactResource returns the report of a resource without the values. It does not change r.
func (s *Set) RedactResource(r *model.ResourceReport) *model.ResourceReport {
	if s.current() == nil {
		return r
	}
	return &s.RedactReport(model.Report{Resources: []model.ResourceReport{*r}}).Resources[0]
}

// RedactReports calls RedactReport for each report.
func (s *Set) RedactReports(reports []model.Report) []model.Report {
	redacted := make([]model.Report, len(reports))
	for i, r := range reports {
		redacted[i] = s.RedactReport(r)
	}
	return redacted
}

// RedactReport returns a report without the values. It does not change the lists that r shares with the caller.
func (s *Set) RedactReport(r model.Report) model.Report {
	if s.current() == nil {
		return r
	}
	redacted := r.Redacted(s.Redact)
	for i := range redacted.Resources {
		resource := &redacted.Resources[i]
		if resource.Truncated {
			resource.Output = s.redactAtCut(resource.Output)
		}
		if resource.Diff != r.Resources[i].Diff {
			resource.Diff = hideRemovedLines(resource.Diff)
			resource.Brief.Diff = hideRemovedLines(resource.Brief.Diff)
		}
	}
	return redacted
}

// hideRemovedLines hides the text of each line that a diff removes. It is for a diff that has a
// secret, because a removed line may have the previous value of that secret.
func hideRemovedLines(diff string) string {
	lines := strings.Split(diff, "\n")
	for i, line := range lines {
		isHeader := i+1 < len(lines) && strings.HasPrefix(line, "--- ") && strings.HasPrefix(lines[i+1], "+++ ")
		if strings.HasPrefix(line, "-") && !isHeader {
			lines[i] = "-***"
		}
	}
	return strings.Join(lines, "\n")
}

// Stream returns a filter for one stream, as model.Redactor describes it. The filter also
// redacts values that are added later.
func (s *Set) Stream() func(chunk []byte, end bool) []byte {
	var redactor *secret.Redactor
	filter := redactor.Stream()
	return func(chunk []byte, end bool) []byte {
		if now := s.current(); now != redactor {
			// The previous filter may hold the first half of a value, so the new filter starts with those bytes.
			chunk = slices.Concat(filter(nil, true), chunk)
			redactor = now
			filter = now.Stream()
		}
		return filter(chunk, end)
	}
}
