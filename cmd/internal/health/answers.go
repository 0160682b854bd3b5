package health

import (
	"encoding/json"
	"time"

	"github.com/settle-cm/settle/model"
)

// Answers is what the last settle check has found by asking. Only new keys may be added.
type Answers struct {
	Time   time.Time     `json:"time"`
	Faults []model.Fault `json:"faults,omitempty"`
	// Failing has the time since which each question fails, also one that is no fault of its own.
	Failing map[string]time.Time `json:"failing,omitempty"`
	// AccessPassed is when the test of the key access has last found nothing.
	AccessPassed time.Time `json:"access_passed,omitzero"`
}

// DecodeAnswers reverses Encode. A damaged text has no answers.
func DecodeAnswers(text []byte) (a Answers) {
	if json.Unmarshal(text, &a) != nil {
		return Answers{}
	}
	return a
}

// Encode returns the text for the state.
func (a *Answers) Encode() []byte {
	text, _ := json.Marshal(a) // it has no value that JSON lacks
	return text
}
