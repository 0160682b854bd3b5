package model

import (
	"cmp"
	"errors"
	"slices"
	"strings"
)

// Cause is one reason for the status of a resource, as data. Reason says the same for people.
type Cause struct {
	Kind     CauseKind `json:"kind"`
	Object   Object    `json:"object,omitzero"`
	Property string    `json:"property,omitempty"`
	From     string    `json:"from,omitempty"` // the value on the machine; "" for a content or a secret
	To       string    `json:"to,omitempty"`   // the declared value
}

// CauseKind is the kind of a cause.
type CauseKind string

// The causes that checks find.
const (
	CauseMissing         CauseKind = "missing"          // the object does not exist
	CauseUnwanted        CauseKind = "unwanted"         // it exists, and is declared absent
	CauseDiffers         CauseKind = "differs"          // a property is not as declared
	CauseInitial         CauseKind = "initial"          // a property of the new object will be To
	CauseChangedOutside  CauseKind = "changed_outside"  // the property is not as settle left it
	CauseManifestChanged CauseKind = "manifest_changed" // it is not declared as in the last apply
	CauseSourceChanged   CauseKind = "source_changed"   // the file that it is copied from has changed
	CauseUnfinished      CauseKind = "unfinished"       // an earlier attempt did not succeed
	CauseGuard           CauseKind = "guard"            // the guard in Property keeps it from acting
	CauseOwed            CauseKind = "owed"             // it has not taken its refresh, which stays owed
	CauseUnknown         CauseKind = "unknown"          // the path in Object is compared once a fact is known
)

// The causes that the engine adds.
const (
	CauseRefresh  CauseKind = "refresh"  // a publisher has changed, or a refresh is owed; To is restart or reload for a service
	CauseOff      CauseKind = "off"      // its when is false
	CauseUpstream CauseKind = "upstream" // the resource in Object may change what the check has read
	CauseExit     CauseKind = "exit"     // it failed, and its last process ended with the exit code in To
	CauseSignal   CauseKind = "signal"   // its process was killed by the signal in To, and not by settle
	CauseTimeout  CauseKind = "timeout"  // it reached its timeout
	CauseRemoved  CauseKind = "removed"  // its resource has left the manifest

	CauseSameOutcome CauseKind = "same_outcome" // beside upstream: the resource ends as declared, whatever that one does
	CauseInterrupted CauseKind = "interrupted"  // settle got the signal in To
	CauseNotFound    CauseKind = "not_found"    // the program in Object is in none of the directories in From
)

// The causes of a whole report.
const (
	CauseRunning CauseKind = "running" // the run has not ended yet
	CausePaused  CauseKind = "paused"  // the manifest is paused
)

// ObjectResource is the kind of object by which a cause names a resource.
const ObjectResource = "resource"

// ObjectProgram is the kind of object by which a cause names a program.
const ObjectProgram = "program"

// CausedError is an error that has its cause as data. The result of a resource that ends with it gets the cause.
type CausedError interface {
	error
	Cause() Cause
}

// ErrTimedOut is wrapped by the error of a resource that reached its timeout.
var ErrTimedOut = errors.New("timed out")

// HasCause reports whether one of the causes is of a kind.
func HasCause(causes []Cause, kind CauseKind) bool {
	return slices.ContainsFunc(causes, func(c Cause) bool { return c.Kind == kind })
}

// DescribeCauses returns the reason for the differences that a check has found. It names
// objects only where they are not that of the first cause.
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

// tense has the verbs of a reason, before or after the change.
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
	case c.Kind == CauseUnwanted && c.From != "": // the kind of an entry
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

// DescribePath words a cause that is missing or differs for a resource that has several paths.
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

// describeCreates says which paths of creates are missing, "" when none is.
func describeCreates(paths []string, t tense) string {
	switch len(paths) {
	case 0:
		return ""
	case 1:
		return "creates " + paths[0] + t.is + " missing"
	}
	return "creates " + ListPaths(paths) + t.are + " missing"
}

// DescribeInitial returns the properties of a new object, such as "owner app, mode 0640".
func DescribeInitial(causes []Cause) string {
	var texts []string
	for _, c := range causes {
		if c.Kind == CauseInitial {
			texts = append(texts, strings.TrimSpace(c.Property+" "+c.To))
		}
	}
	return strings.Join(texts, ", ")
}
