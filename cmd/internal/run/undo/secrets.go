package undo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// A record does not list the secrets of its run. Only the process that has written it can redact them, so any
// other one hides whole what may show them. The names and commands in a record are there anyway, and a secret
// that they spell out is listed, so that they can be shown.

const (
	hidden  = "***"
	details = "details are hidden, because they may show a secret"
)

// noteSecrets adds to the entry of a step what a later undo needs to show none of the secrets of the run.
func (c *Recorder) noteSecrets(e *entry, r *model.Resource, checked *model.Result, secrets []string) {
	if len(secrets) == 0 {
		return
	}
	e.Secrets = c.listSpelledOut(e, secrets)
	e.OmitsSecrets = slices.ContainsFunc(e.Items, func(it *item) bool { return it.mayShowSecret(c.Redact) })
	for i, it := range e.Items {
		if it.runsProgram() || c.hasSecret(string(it.Former.State)) {
			e.Step.hide(len(c.record.items)+i, it)
		}
	}
	for _, n := range e.Step.Items {
		if it := c.findItem(e, n); c.mayWriteSecret(it, r, checked) {
			e.Step.hide(n, it)
			e.OmitsSecrets = e.OmitsSecrets || it.Kind != model.ObjectPath // as in the comment of an account
		}
	}
}

func (c *Recorder) hasSecret(text string) bool { return c.Redact(text) != text }

// findItem returns an item of the record, or of the entry that is about to be added.
func (c *Recorder) findItem(e *entry, n int) *item {
	if n < len(c.record.items) {
		return c.record.items[n]
	}
	return e.Items[n-len(c.record.items)]
}

// mayWriteSecret reports whether a change may leave a secret in an object. The undo shows what it replaces.
func (c *Recorder) mayWriteSecret(it *item, r *model.Resource, checked *model.Result) bool {
	if it.isContent() && !strings.Contains(checked.Diff, "\n@@") { // the apply has not shown it, as with a download
		return true
	}
	shown := fmt.Sprint(checked.Diff, checked.Causes, r.Values)
	return strings.Contains(shown, hidden) || c.hasSecret(shown)
}

// hide marks an item as one that may show a secret. settle 0.4 reads only Secret, and then hides the output too.
// But it would keep no backup of a new file.
func (s *step) hide(n int, it *item) {
	if slices.Contains(s.Secret, n) || slices.Contains(s.Hidden, n) {
		return
	}
	s.Hidden = append(s.Hidden, n)
	if it.Kind != model.ObjectPath || !it.Former.IsAbsent {
		s.Secret = append(s.Secret, n)
	}
}

// listSpelledOut returns the secrets, or their lines, that an entry has in clear text, and the record does not list yet.
func (c *Recorder) listSpelledOut(e *entry, secrets []string) (found []string) {
	texts := []string{e.Step.ID, e.Step.Lasting}
	for _, it := range e.Items {
		texts = append(texts, it.ID, it.Name, it.Detail, it.Former.Lasting)
	}
	text := strings.Join(texts, "\n")
	if !c.hasSecret(text) {
		return nil
	}
	isIn := func(part string) bool {
		redactor, _ := secret.New([]string{part})
		return redactor.Redact(text) != text
	}
	for _, value := range secrets {
		if !isIn(value) {
			continue
		}
		parts := slices.DeleteFunc(strings.Split(value, "\n"), func(line string) bool { return !isIn(line) })
		if len(parts) == 0 { // each line alone is too short
			parts = []string{value}
		}
		found = append(found, parts...)
	}
	return slices.DeleteFunc(found, func(part string) bool { return slices.Contains(c.record.Secrets, part) })
}

// runsProgram reports whether the return of the item may print anything.
func (it *item) runsProgram() bool {
	return !slices.Contains([]string{model.ObjectPath, model.ObjectUser, model.ObjectGroup}, it.Kind)
}

// mayShowSecret reports whether the item's step needs the secrets of the run. A program may print any of them.
func (it *item) mayShowSecret(redact func(string) string) bool {
	text := it.Name + "\n" + string(it.Former.State)
	return it.runsProgram() || redact(text) != text
}

// hides reports whether the step of an item may show a secret that this process does not know.
func (c *choice) hides(n int) bool {
	it := c.record.items[n]
	if !c.record.lacksSecrets {
		return false
	}
	isOfOthers := it.isMixed || c.foreign[n] // nothing says what they have written
	hasSecret := it.isHidden || it.HasSecret
	return it.runsProgram() || hasSecret || isOfOthers
}

// hideResult takes out of the result of a step what a program has printed, and the values of the object.
// The step is sensitive, so its report has no command, output or diff.
func hideResult(it *item, o model.Result) model.Result {
	hasValues := hideValues(it, &o)
	isWordedBySettle := slices.Contains([]string{"path", "exec", "service", "package"}, it.Reverser)
	switch {
	case o.Status == model.Failed && it.Kind == model.ObjectPath: // its errors have only the path
	case o.Status == model.Failed && o.Exit != nil:
		o.Reason = fmt.Sprintf("%s; exit %d", details, *o.Exit)
	case o.Status == model.Failed:
		o.Reason = details
	case !isWordedBySettle && len(o.RefreshedBy) > 0:
		o.Reason = "refreshed by " + strings.Join(o.RefreshedBy, ", ")
	case hasValues || !isWordedBySettle:
		o.Reason = model.DescribeCauses(o.Causes)
	}
	if !isWordedBySettle {
		o.Notes = hideAll(o.Notes)
	}
	if it.runsProgram() {
		o.Warnings = hideAll(o.Warnings)
	}
	o.Keep = hideKeep(it, o.Keep, isWordedBySettle)
	return o
}

// hideValues takes the values out of the causes of a result, and reports whether there were any.
func hideValues(it *item, o *model.Result) (hasValues bool) {
	o.Causes = slices.Clone(o.Causes)
	for i := range o.Causes {
		if cause := &o.Causes[i]; mayHaveSecretValue(it, cause) {
			hasValues = hasValues || cause.From+cause.To != ""
			cause.From, cause.To = "", ""
		}
	}
	return hasValues
}

func hideKeep(it *item, keep string, isWordedBySettle bool) string {
	switch before, _, hasList := strings.Cut(keep, ": "); {
	case keep != "" && it.runsProgram() && !isWordedBySettle:
		return details
	case hasList && it.Kind == model.ObjectPath: // the entries of a directory
		return before + ": " + hidden
	}
	return keep
}

// mayHaveSecretValue is false for the values that settle words itself: the kind of an entry, a mode, and the state of a unit.
func mayHaveSecretValue(it *item, cause *model.Cause) bool {
	return it.Kind != model.ObjectUnit && cause.Kind != model.CauseUnwanted && cause.Property != "mode"
}

func hideAll(texts []string) []string {
	if len(texts) == 0 {
		return nil
	}
	return []string{hidden}
}
