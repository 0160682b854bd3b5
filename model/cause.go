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
)

// The causes of a whole report.
const (
	CauseRunning CauseKind = "running" // the run has not ended yet
	CausePaused  CauseKind = "paused"  // the manifest is paused
)

// ObjectResource is the kind of object by which a cause names a resource.
const ObjectResource = "resource"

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
		text := c.describe()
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

func (c Cause) describe() string {
	switch {
	case c.Kind == CauseMissing && c.Property == "":
		return "missing"
	case c.Kind == CauseMissing:
		return c.Property + " is missing"
	case c.Kind == CauseUnwanted && c.Property == "":
		return "the " + c.Object.Kind + " is there"
	case c.Kind == CauseUnwanted:
		return c.Property + " is there"
	case c.Kind != CauseDiffers:
		return ""
	case c.From == "" && c.To == "":
		return c.Property + " differs"
	}
	return c.Property + " " + cmp.Or(c.From, "none") + " → " + cmp.Or(c.To, "none")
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
