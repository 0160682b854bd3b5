package model

import (
	"slices"
	"time"
)

// AlertPrefix begins the id of an alert.
const AlertPrefix = "alert:"

// AlertType is the type name in the Body of an alert, which is decoded like a health check.
const AlertType = "alerts"

// Alert is a health check that `settle check` runs, and that causes no rollback. Its Covers lists the resources whose outage
// would explain a failure.
type Alert struct {
	Check
	For time.Duration // how long the alert must fail before that counts as a Fault
	// IsForApply is set by `apply: true`: each apply runs the alert at its end, and a failure is unmet.
	IsForApply bool
}

// ListChecksAndAlerts returns the health checks, followed by the Check of each alert.
func (m *Manifest) ListChecksAndAlerts() []Check {
	all := slices.Clone(m.Checks)
	for i := range m.Alerts {
		all = append(all, m.Alerts[i].Check)
	}
	return all
}

// QuestionKind is the kind of a stored health check.
type QuestionKind string

// The kinds of stored health checks.
const (
	AskCheck   QuestionKind = "check" // a declared health check or alert
	AskService QuestionKind = "service"
	AskHealth  QuestionKind = "health" // run by the script of a resource type
)

// Question is a stored health check. An apply saves it, so that `settle check` can run it without the manifest. The format
// is stable: keys may only be added.
type Question struct {
	ID   string       `json:"id"` // the id of a health check, alert or resource
	Kind QuestionKind `json:"kind"`
	Form []byte       `json:"form,omitempty"` // the serialized definition, which may contain secrets; nil if it is not run
	Unit string       `json:"unit,omitempty"` // for AskService: the unit's name
	// IsFormer is set if Form is the check's previous version, because the edited version failed.
	IsFormer bool `json:"former,omitempty"`
	// IsSerial is set if the check must run alone, because its type lacks `parallel_checks: true`.
	IsSerial bool `json:"serial,omitempty"`
	// Program is the stored copy of the script type that runs an AskHealth check.
	Program string `json:"-"`

	// Causes are the ids of the resources whose outage would explain a failure.
	Causes   []string      `json:"causes,omitempty"`
	For      time.Duration `json:"for_ns,omitempty"`
	Tries    int           `json:"tries,omitempty"`
	TrySleep time.Duration `json:"try_sleep_ns,omitempty"`
	Passes   int           `json:"passes,omitempty"`
}

// Fault is an ongoing problem that needs a person's attention, as reported by `settle check`.
type Fault struct {
	ID    string    `json:"id"`
	Text  string    `json:"text"` // one line, redacted
	Since time.Time `json:"since"`
	Also  []string  `json:"also,omitempty"` // ids of the stored health checks that fail as a consequence
}
