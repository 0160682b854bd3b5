package model

import (
	"slices"
	"time"
)

// AlertPrefix begins the id of an alert.
const AlertPrefix = "alert:"

// AlertType is the type in the Body of an alert, which is decoded as a check is.
const AlertType = "alerts"

// Alert is a check that only settle check asks. Its Covers are the resources that explain its failure while they are down.
type Alert struct {
	Check
	For time.Duration // how long it has to fail before that is a fault
}

// ListChecksAndAlerts returns the checks, and the alerts as checks.
func (m *Manifest) ListChecksAndAlerts() []Check {
	all := slices.Clone(m.Checks)
	for i := range m.Alerts {
		all = append(all, m.Alerts[i].Check)
	}
	return all
}

// QuestionKind says who answers a question.
type QuestionKind string

// The kinds of questions.
const (
	AskCheck   QuestionKind = "check" // an alert too
	AskService QuestionKind = "service"
	AskHealth  QuestionKind = "health" // the program of a type
)

// Question is what an apply stores, so that settle check needs no manifest. Only new keys may be added.
type Question struct {
	ID   string       `json:"id"` // of a check, an alert or a resource
	Kind QuestionKind `json:"kind"`
	Form []byte       `json:"form,omitempty"` // it may hold secrets; nil for a question that is not asked
	Unit string       `json:"unit,omitempty"` // of a service
	// IsFormer says that the check was edited since, and that its new form has failed.
	IsFormer bool `json:"former,omitempty"`
	// Program is the copy of the type that answers for its health.
	Program string `json:"-"`

	// Causes are the ids of the resources that explain a failure while they are down.
	Causes   []string      `json:"causes,omitempty"`
	For      time.Duration `json:"for_ns,omitempty"`
	Tries    int           `json:"tries,omitempty"`
	TrySleep time.Duration `json:"try_sleep_ns,omitempty"`
	Passes   int           `json:"passes,omitempty"`
}

// Fault is something that is wrong now, and stays so until a person acts.
type Fault struct {
	ID    string    `json:"id"`
	Text  string    `json:"text"` // one line, redacted
	Since time.Time `json:"since"`
	Also  []string  `json:"also,omitempty"` // the ids of the questions that fail because of it
}
