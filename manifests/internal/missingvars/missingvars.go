// Package missingvars records the required variables that have no value, in a load that defers their errors until the resources
// are selected. Packages eval and decode fill a Set, and package manifests converts it to Result.MissingVariables.
//
// Such a variable evaluates like an unread fact with the id ownfacts.VariableID, so its users become placeholders. A Set has the
// uses that those placeholders do not show.
package missingvars

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/model"
)

// Variable is a required variable without a value.
type Variable struct {
	Name    string
	Problem model.Problem // the error that the load has deferred
}

// Set holds the missing variables of one load. Its maps have the ids of unread facts as keys, including the ids of the variables.
type Set struct {
	IsOn      bool // the load defers the errors
	Variables []Variable

	AlwaysNeeded map[string]bool     // every run needs the value, as for the manifest's name
	Checks       map[string][]string // the ids of the health checks that use the value
	References   map[string][]string // the references with the value that may give another resource a dependent or a subscriber
}

// Add records a variable, and returns the placeholder for its value.
func (s *Set) Add(name string, problem model.Problem) model.Problems {
	if !slices.ContainsFunc(s.Variables, func(v Variable) bool { return v.Name == name }) {
		s.Variables = append(s.Variables, Variable{name, problem})
	}
	return ownfacts.Unread(ownfacts.VariableID(name))
}

// NeedAlways records that every run needs the values with these ids.
func (s *Set) NeedAlways(ids ...string) {
	for i := 0; s.IsOn && i < len(ids); i++ {
		s.AlwaysNeeded = entry.Put(s.AlwaysNeeded, ids[i], true)
	}
}

// AddCheck records that a health check uses the values with these ids.
func (s *Set) AddCheck(check string, ids []string) {
	for i := 0; s.IsOn && i < len(ids); i++ {
		s.Checks = entry.Put(s.Checks, ids[i], append(s.Checks[ids[i]], check))
	}
}

// AddReference records that a reference, as it is written, uses the values with these ids.
func (s *Set) AddReference(written string, ids []string) {
	for i := 0; s.IsOn && i < len(ids); i++ {
		s.References = entry.Put(s.References, ids[i], append(s.References[ids[i]], written))
	}
}
