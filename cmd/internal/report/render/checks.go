package render

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// checkRows returns a table row for each failed health check, or for every check if isVerbose. Otherwise, the early checks
// (see earlyStyle) share one row.
func checkRows(r *model.Report, isVerbose bool) (rows []row) {
	for i := range r.Checks {
		c := &r.Checks[i]
		if !showsFailure(c) && !isVerbose {
			continue
		}
		s, reason := styleOfCheck(c.Status), checkReason(c)
		if c.IsEarly {
			s = earlyStyle
		}
		if !isVerbose {
			reason = withoutSearchPath(reason)
		}
		rows = append(rows, row{symbol: s.Marker, color: symbolColors[s.Marker], id: escape.Text(c.ID), status: s.Word, note: escape.Text(reason)})
	}
	if n := len(r.ListEarlyChecks()); n > 0 && !isVerbose {
		rows = append(rows, row{
			symbol: earlyStyle.Marker, color: symbolColors[earlyStyle.Marker], id: model.CountNoun(n, "check"), status: earlyStyle.Word,
			note: "the apply has to create what is tested",
		})
	}
	return rows
}

// earlyStyle marks an early health check: one that fails in a plan while the role instance it tests does not exist yet.
var earlyStyle = style{Marker: maySymbol, Word: "too early"}

// showsFailure reports whether a health check is displayed as failed.
func showsFailure(c *model.CheckReport) bool { return c.Status == model.CheckFailed && !c.IsEarly }

// countFailures counts the failed health checks, except early ones.
func countFailures(r *model.Report) int { return r.CountFailedChecks() - len(r.ListEarlyChecks()) }

func styleOfCheck(s model.CheckStatus) style {
	switch s {
	case model.CheckPassed:
		return style{Marker: stableSymbol, Word: "passed"}
	case model.CheckFailed:
		return style{Marker: failedSymbol, Word: "failed"}
	}
	return style{Marker: skippedSymbol, Word: "not run"}
}

// checkReason describes a health check's result before the run, and why it fails. The text is not escaped.
func checkReason(c *model.CheckReport) string {
	before := ""
	switch {
	case c.IsEdited && c.Status == model.CheckFailed:
		before = "passed before this run in its previous version"
	case c.Before == model.CheckPassed && c.Status == model.CheckFailed:
		before = "passed before this run"
	case c.Before == model.CheckFailed && c.Status == model.CheckFailed:
		before = "failed before this run too"
	case c.Before == model.CheckFailed:
		before = "failed before this run"
	}
	if before == "" || c.Reason == "" {
		return before + c.Reason
	}
	return before + phraseEnd + c.Reason
}

var checkStatuses = []model.CheckStatus{model.CheckFailed, model.CheckUnasked, model.CheckPassed}

func countChecks(r *model.Report, s model.CheckStatus) (n int) {
	for i := range r.Checks {
		if r.Checks[i].Status == s {
			n++
		}
	}
	return n
}

// checkCounts returns the end of the summary line: health check counts, the rollback result, and the number of resources
// blocked by an undo hold.
func checkCounts(r *model.Report) (text string) {
	for _, s := range checkStatuses {
		isOutdated := s == model.CheckPassed && r.IsUndone()
		n := countChecks(r, s)
		if s == model.CheckFailed {
			n = countFailures(r)
		}
		if s == model.CheckUnasked {
			awaiting, count := describeAwaiting(r)
			text, n = text+awaiting, n-count
			if r.IsTask { // most tasks have nothing to do with most checks
				continue
			}
		}
		if n > 0 && !isOutdated {
			text += ", " + model.CountNoun(n, "check") + " " + styleOfCheck(s).Word
		}
	}
	if n := len(r.ListEarlyChecks()); n > 0 {
		text += ", " + model.CountNoun(n, "check") + " " + earlyStyle.Word
	}
	if r.IsUndone() {
		text += ", " + undoVerb(r) + nameLeft(r)
	}
	if r.Held != nil {
		text += ", " + countHeld(len(r.Held.Resources))
	}
	if r.IsUndone() {
		text += phraseEnd + describeChecksNow(r)
	}
	return text
}

// describeAwaiting returns the part of the summary line for the health checks that wait for an owed refresh, and their
// number.
func describeAwaiting(r *model.Report) (text string, n int) {
	for i := range r.Checks {
		if c := &r.Checks[i]; c.Awaits != "" {
			text += ", " + escape.Text(c.ID+" is not counted, because "+c.Awaits+" has not run")
			n++
		}
	}
	return text, n
}

// describeAlarm briefly describes a rollback, failed health checks, an undo hold, or a refresh blocked by a guard. It
// returns "" if r has none of these.
func describeAlarm(r *model.Report) string {
	switch {
	case r.IsUndone():
		return undoVerb(r)
	case countFailures(r) > 0:
		return model.CountNoun(countFailures(r), "check") + " failed"
	case r.Held != nil:
		return countHeld(len(r.Held.Resources))
	case len(r.Withheld) > 0:
		return "a guard holds back the refresh of " + escape.Text(model.ListPaths(r.Withheld))
	}
	return ""
}

// isQuiet reports whether --quiet omits the report.
func isQuiet(r *model.Report) bool {
	if len(listQuietNotes(r, Options{})) > 0 {
		return false
	}
	return (r.ExitCode == 0 || r.ExitCode == 2) && r.Undo == nil && describeAlarm(r) == ""
}

// checkCases returns a JUnit test case for each health check, and one for any rollback or undo hold.
func checkCases(r *model.Report) (cases []junitCase) {
	for i := range r.Checks {
		c := &r.Checks[i]
		one := junitCase{Name: escape.Text(c.ID), Time: seconds(c.DurationMS), File: escape.Text(c.File), Line: c.Line}
		if c.Status == model.CheckFailed {
			one.Failure = &junitResult{Type: "check", Message: escape.Text(checkReason(c))}
		} else if c.Status != model.CheckPassed {
			one.Skipped = &junitResult{Message: joinReason("not run", escape.Text(c.Reason))}
		}
		cases = append(cases, one)
	}
	if lines := describeUndo(r); len(lines) > 0 {
		one := junitCase{Name: "undo", Time: seconds(0), File: escape.Text(r.Manifest), Output: &junitText{joinLines(lines)}}
		if r.IsUndone() || r.Held != nil {
			one.Failure = &junitResult{Type: "undo", Message: undoLines(r)[0]}
		}
		cases = append(cases, one)
	}
	return cases
}

// checkFamilies collects the Prometheus samples for health checks and rollbacks. Empty families are omitted.
type checkFamilies struct{ checks, passed, undone, held []Sample }

func (f *checkFamilies) add(r *model.Report, labels []Label) {
	if len(r.Checks) == 0 && r.Undo == nil && r.Held == nil {
		return
	}
	with := func(name, value string) []Label { return append(slices.Clip(labels), Label{name, value}) }
	number := map[bool]float64{true: 1}
	// After a rollback or undo hold, settle_checks is written (as 0) even without health checks.
	for _, s := range checkStatuses {
		f.checks = append(f.checks, Sample{Labels: with("status", string(s)), Value: float64(countChecks(r, s))})
	}
	for i := range r.Checks {
		if c := &r.Checks[i]; c.Status != model.CheckUnasked {
			f.passed = append(f.passed, Sample{Labels: with("check", c.ID), Value: number[c.Status == model.CheckPassed]})
		}
	}
	outcome := r.Outcome()
	f.undone = append(f.undone, Sample{Labels: labels, Value: number[outcome.IsUndone]})
	f.held = append(f.held, Sample{Labels: labels, Value: float64(outcome.Held)})
}

func (f *checkFamilies) list() []Family {
	return slices.DeleteFunc([]Family{
		{Name: "settle_checks", Type: "gauge", Help: "Checks of the last run by status.", Samples: f.checks},
		{Name: "settle_check_passed", Type: "gauge", Help: "Whether a check passed after the last run, before any undo.", Samples: f.passed},
		{Name: "settle_undone", Type: "gauge", Help: "Whether the last run made the machine worse, and settle began to undo it.", Samples: f.undone},
		{Name: "settle_held_resources", Type: "gauge", Help: "Resources that the last run skipped, because they would repeat an undone run.", Samples: f.held},
	}, func(family Family) bool { return len(family.Samples) == 0 })
}

// pageCard is a titled list of lines in the HTML report.
type pageCard struct {
	Title, Tone string
	Lines       []string
}

func listCards(r *model.Report) []pageCard {
	listsAll := len(r.ListEarlyChecks()) == 0 // errors of early health checks would push the changes down
	cards := []pageCard{{Title: "Checks", Lines: rowLines(checkRows(r, listsAll))}, {Title: "Undo", Tone: "may", Lines: describeUndo(r)}}
	if countFailures(r) > 0 {
		cards[0].Tone = "bad"
	}
	return slices.DeleteFunc(cards, func(c pageCard) bool { return len(c.Lines) == 0 })
}
