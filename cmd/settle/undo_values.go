package main

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
)

// variableName matches a variable in an expression, and captures its name.
var variableName = model.Pattern(`\bvar(?:\??\.|\[["'])([\w-]+)`)

// loadUndoName loads the name of the manifest, which selects the state. It refuses a --var that has no part in that name:
// undo --var env=production would otherwise roll back the newest run of any environment.
func (a *app) loadUndoName(m mode.Mode, path string, values []assignment) *scope.Project {
	o := project.LoadOptions{Mode: m, Needs: project.NeedsNameLine}
	l := a.loadAlone(path, o, valueFlags{Var: values})
	if len(values) == 0 || l.Refused != nil {
		return l
	}
	head := project.RecoverHead(l.Source)
	isGiven := func(match []string) bool {
		return slices.ContainsFunc(values, func(v assignment) bool { return v.Key == match[1] })
	}
	if slices.ContainsFunc(variableName().FindAllStringSubmatch(head.Name, -1), isGiven) {
		return l
	}
	if head.HasVariableInName() && a.loadAlone(path, o, valueFlags{}).Name != l.Name { // through another variable
		return l
	}
	l.Refuse(exit.Refuse(exit.Usage, "%s: --var selects no state, because the manifest's name does not depend on it: "+
		"without --var, undo rolls back the newest run, whatever its values were; "+
		"to give each environment its own state, write name: app-${var.env}", l.Report.Manifest))
	return l
}
