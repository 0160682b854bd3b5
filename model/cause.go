package model

import (
	"cmp"
	"errors"
	"slices"
	"strings"
)

// Cause is one machine-readable reason for a resource's status. A result's Reason is the human-readable equivalent.
type Cause struct {
	Kind     CauseKind `json:"kind"`
	Object   Object    `json:"object,omitzero"`
	Property string    `json:"property,omitempty"`
	From     string    `json:"from,omitempty"` // the current value; "" for file content or a secret
	To       string    `json:"to,omitempty"`   // the declared value
}

// CauseKind classifies a Cause.
type CauseKind string

// The causes that a resource's Check reports.
const (
	CauseMissing         CauseKind = "missing"          // the object does not exist
	CauseUnwanted        CauseKind = "unwanted"         // the object exists, but is declared absent
	CauseDiffers         CauseKind = "differs"          // a property differs from its declaration
	CauseInitial         CauseKind = "initial"          // a property of the new object will be To
	CauseChangedOutside  CauseKind = "changed_outside"  // the property was changed outside settle
	CauseManifestChanged CauseKind = "manifest_changed" // the declaration changed since the last apply
	CauseSourceChanged   CauseKind = "source_changed"   // the source file changed
	CauseUnfinished      CauseKind = "unfinished"       // an earlier attempt did not succeed
	CauseGuard           CauseKind = "guard"            // the guard named in Property, such as `onlyif`, blocks the change
	CauseOwed            CauseKind = "owed"             // a refresh did not run, and is still pending
	CauseUnknown         CauseKind = "unknown"          // the path in Object cannot be compared until a fact is read
)

// The causes that the engine adds.
const (
	CauseRefresh  CauseKind = "refresh"  // triggered by a subscription or a pending refresh; for a service, To is restart or reload
	CauseOff      CauseKind = "off"      // the `when` condition is false
	CauseUpstream CauseKind = "upstream" // the earlier resource in Object may change what Check read
	CauseExit     CauseKind = "exit"     // the last process failed with the exit code in To
	CauseSignal   CauseKind = "signal"   // the process was killed by the signal in To, not sent by settle
	CauseTimeout  CauseKind = "timeout"  // the resource timed out
	CauseRemoved  CauseKind = "removed"  // the resource was deleted from the manifest

	CauseSameOutcome CauseKind = "same_outcome" // with CauseUpstream: the end state is the same either way
	CauseNotNeeded   CauseKind = "not_needed"   // an opener has found no work inside its CommandPair
	CauseInterrupted CauseKind = "interrupted"  // settle received the signal in To
	CauseNotFound    CauseKind = "not_found"    // the program in Object is in none of the directories in From
)

// The causes that apply to a whole report.
const (
	CauseRunning CauseKind = "running" // the run has not ended yet
	CausePaused  CauseKind = "paused"  // the manifest is paused
)

// ObjectResource is the Object.Kind with which a Cause refers to a resource.
const ObjectResource = "resource"

// ObjectProgram is the Object.Kind with which a Cause refers to an executable.
const ObjectProgram = "program"

// CausedError is an error with a machine-readable Cause. If a resource fails with it, the Cause is added to the result.
type CausedError interface {
	error
	Cause() Cause
}

// ErrTimedOut is wrapped by the error of a resource that reached its timeout.
var ErrTimedOut = errors.New("timed out")

// HasCause reports whether any of causes has the given kind.
func HasCause(causes []Cause, kind CauseKind) bool {
	return slices.ContainsFunc(causes, func(c Cause) bool { return c.Kind == kind })
}

// DescribeCauses formats the differences that Check found as a human-readable reason. It names an object only if that
// differs from the first cause's object.
func DescribeCauses(causes []Cause) string {
	var texts []string
	for _, c := range causes {
		text := c.describe(present)
		if text == "" {
			continue
		}
		if c.Object != causes[0].Object && c.Object != (Object{}) {
			text = c.Object.String() + ": " + text
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ", ")
}

// tense contains the verbs for a reason, in the present tense (before the change) or the past tense.
type tense struct{ missing, is, are, differs string }

var (
	present = tense{"missing", " is", " are", " differs"}
	past    = tense{"was missing", " was", " were", " differed"}
)

func (c Cause) describe(t tense) string {
	switch {
	case c.Kind == CauseMissing && c.Property == "":
		return t.missing
	case c.Kind == CauseMissing:
		return c.Property + t.is + " missing"
	case c.Kind == CauseUnwanted && c.From != "": // From is the file type
		return "a " + c.From + t.is + " there"
	case c.Kind == CauseUnwanted:
		return cmp.Or(c.Property, "the "+c.Object.Kind) + t.is + " there"
	case c.Kind != CauseDiffers:
		return ""
	case c.From == "" && c.To == "":
		return c.Property + t.differs
	}
	return c.Property + " " + cmp.Or(c.From, "none") + " → " + cmp.Or(c.To, "none")
}

// DescribePath formats a CauseMissing or CauseDiffers with its path, for a resource that manages several paths.
func (c Cause) DescribePath() string { return c.describePath(present) }

func (c Cause) describePath(t tense) string {
	switch {
	case c.Kind == CauseMissing && c.Property == "creates":
		return describeCreates([]string{c.Object.Name}, t)
	case c.Kind == CauseMissing && c.Property == "content":
		return "an entry of " + c.Object.Name + t.is + " missing"
	case c.Kind == CauseMissing:
		return c.Object.Name + t.is + " missing"
	case c.Kind != CauseDiffers:
		return ""
	case c.Property == "owner":
		return "owner or group of " + c.Object.Name + t.differs
	}
	return c.Property + " of " + c.Object.Name + t.differs
}

// describeCreates formats the missing `creates` paths, or returns "" if there are none.
func describeCreates(paths []string, t tense) string {
	switch len(paths) {
	case 0:
		return ""
	case 1:
		return "creates " + paths[0] + t.is + " missing"
	}
	return "creates " + ListPaths(paths) + t.are + " missing"
}

// DescribeInitial formats the properties of a new object, such as "owner app, mode 0640".
func DescribeInitial(causes []Cause) string {
	var texts []string
	for _, c := range causes {
		if c.Kind == CauseInitial {
			texts = append(texts, strings.TrimSpace(c.Property+" "+c.To))
		}
	}
	return strings.Join(texts, ", ")
}
