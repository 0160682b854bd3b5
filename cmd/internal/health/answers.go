package health

import (
	"encoding/json"
	"time"

	"github.com/settle-cm/settle/model"
)

// Answers is the stored result of the last `settle check`. Existing JSON keys must not change.
type Answers struct {
	Time   time.Time     `json:"time"`
	Faults []model.Fault `json:"faults,omitempty"`
	// Failing records when each failing check began to fail, even if it is not reported as a separate fault.
	Failing map[string]time.Time `json:"failing,omitempty"`
	// AccessPassed is when the `access` login test last passed.
	AccessPassed time.Time `json:"access_passed,omitzero"`
}

// DecodeAnswers parses the output of Encode. Corrupt input yields empty Answers.
func DecodeAnswers(text []byte) (a Answers) {
	if json.Unmarshal(text, &a) != nil {
		return Answers{}
	}
	return a
}

// Encode returns a as JSON for the state directory.
func (a *Answers) Encode() []byte {
	text, _ := json.Marshal(a) // cannot fail for these types
	return text
}
