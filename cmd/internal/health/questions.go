package health

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

const format = "settle.questions/v1"

// Questions are the health checks of one manifest that an apply stored for `settle check`.
type Questions struct {
	Name      string // the manifest's identity in the state directory
	Questions []model.Question
	Secrets   SecretDigests // digests for redacting secrets in check output

	// addedBy has the id of the run that first stored each check, by check id. It may lack a check.
	addedBy map[string]string
}

// file is the stored format of Questions. Existing JSON keys must not change.
type file struct {
	Format    string        `json:"format"`
	Name      string        `json:"name"`
	Questions []entry       `json:"questions,omitempty"`
	Programs  []string      `json:"programs,omitempty"` // type scripts, each stored once
	Secrets   SecretDigests `json:"secrets,omitzero"`
}

type entry struct {
	model.Question
	ProgramNumber int    `json:"program,omitempty"` // 1-based index into Programs
	AddedBy       string `json:"added_by,omitempty"`
}

// DecodeQuestions parses the output of Encode. It returns nil if text is empty, corrupt or in another format.
func DecodeQuestions(text []byte) *Questions {
	var f file
	if json.Unmarshal(text, &f) != nil || f.Format != format {
		return nil
	}
	s := &Questions{Name: f.Name, Secrets: f.Secrets}
	for _, e := range f.Questions {
		if e.ProgramNumber > 0 && e.ProgramNumber <= len(f.Programs) {
			e.Program = f.Programs[e.ProgramNumber-1]
		}
		s.Questions = append(s.Questions, e.Question)
		s.setAddedBy(e.ID, e.AddedBy)
	}
	return s
}

func (s *Questions) setAddedBy(id, run string) {
	if run == "" {
		return
	}
	if s.addedBy == nil {
		s.addedBy = map[string]string{}
	}
	s.addedBy[id] = run
}

// Encode returns s as JSON for the state directory, or nil if s is nil.
func (s *Questions) Encode() []byte {
	if s == nil {
		return nil
	}
	f := file{Format: format, Name: s.Name, Secrets: s.Secrets}
	for _, q := range s.Questions {
		if q.Program != "" && !slices.Contains(f.Programs, q.Program) {
			f.Programs = append(f.Programs, q.Program)
		}
		f.Questions = append(f.Questions, entry{q, slices.Index(f.Programs, q.Program) + 1, s.addedBy[q.ID]})
	}
	text, _ := json.Marshal(f) // cannot fail for these types
	return text
}

// RunsCurrentVersion reports whether `settle check` runs the same version of check id as the last apply did.
func (s *Questions) RunsCurrentVersion(id string) bool {
	return s != nil && slices.ContainsFunc(s.Questions, func(q model.Question) bool { return q.ID == id && q.Form != nil && !q.IsFormer })
}

// Has reports whether a check with the given id is stored. s may be nil.
func (s *Questions) Has(id string) bool {
	return s != nil && slices.ContainsFunc(s.Questions, func(q model.Question) bool { return q.ID == id })
}

// HasMonitor reports whether the manifest includes the timer of the `monitor` role. s may be nil.
func (s *Questions) HasMonitor() bool {
	isTimer := func(q model.Question) bool { return strings.HasPrefix(q.ID, "service#settle-monitor-") }
	return s != nil && slices.ContainsFunc(s.Questions, isTimer)
}
