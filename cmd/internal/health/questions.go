package health

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

const format = "settle.questions/v1"

// Questions are what an apply has stored for settle check, of one manifest.
type Questions struct {
	Name      string // the identity of the state
	Questions []model.Question
	Secrets   Sums // of the secrets that an answer may show
}

// file is Questions as the state has it. Only new keys may be added.
type file struct {
	Format    string   `json:"format"`
	Name      string   `json:"name"`
	Questions []entry  `json:"questions,omitempty"`
	Programs  []string `json:"programs,omitempty"` // the objects of one type share its copy
	Secrets   Sums     `json:"secrets,omitzero"`
}

type entry struct {
	model.Question
	ProgramNumber int `json:"program,omitempty"` // in Programs, from 1
}

// DecodeQuestions reverses Encode. It returns nil for a text that is empty or damaged, or has another format.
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
	}
	return s
}

// Encode returns the text for the state, which is nil for nil.
func (s *Questions) Encode() []byte {
	if s == nil {
		return nil
	}
	f := file{Format: format, Name: s.Name, Secrets: s.Secrets}
	for _, q := range s.Questions {
		if q.Program != "" && !slices.Contains(f.Programs, q.Program) {
			f.Programs = append(f.Programs, q.Program)
		}
		f.Questions = append(f.Questions, entry{q, slices.Index(f.Programs, q.Program) + 1})
	}
	text, _ := json.Marshal(f) // it has no value that JSON lacks
	return text
}

// Asks reports whether settle check asks a check as the last apply has asked it.
func (s *Questions) Asks(id string) bool {
	return s != nil && slices.ContainsFunc(s.Questions, func(q model.Question) bool { return q.ID == id && q.Form != nil && !q.IsFormer })
}

// Has reports whether a question has an id. Nil has none.
func (s *Questions) Has(id string) bool {
	return s != nil && slices.ContainsFunc(s.Questions, func(q model.Question) bool { return q.ID == id })
}

// HasMonitor reports whether the manifest has the timer of the role monitor. Nil has none.
func (s *Questions) HasMonitor() bool {
	isTimer := func(q model.Question) bool { return strings.HasPrefix(q.ID, "service#settle-monitor-") }
	return s != nil && slices.ContainsFunc(s.Questions, isTimer)
}
