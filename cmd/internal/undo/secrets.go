package undo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// An undo record does not list its run's secrets, so only the process that wrote it can redact them. Any other process
// hides all output that might contain one. The exception is secrets that appear in the recorded names and commands: these
// are stored anyway, and are listed so that the names and commands can be shown redacted.

const (
	hidden  = "***"
	details = "details are hidden, because they may show a secret"
)

// noteSecrets marks the items in e whose rollback might print a secret, and lists the secrets that e already contains.
func (c *Recorder) noteSecrets(e *entry, r *model.Resource, checked *model.Result, secrets []string) {
	isScriptItem := func(n int) bool { return !c.findItem(e, n).hasBuiltinMessages() && c.findItem(e, n).runsProgram() }
	if !r.Sensitive && slices.ContainsFunc(e.Step.Items, isScriptItem) {
		e.Step.Reason = c.Redact(checked.Reason)
	}
	c.noteTokens(e, r, checked)
	if len(secrets) == 0 {
		return
	}
	e.Secrets = append(e.Secrets, c.listPlaintextSecrets(e, secrets)...)
	mayShowSecret := func(it *item) bool { return it.mayShowSecret(c.Redact) }
	e.OmitsSecrets = e.OmitsSecrets || slices.ContainsFunc(e.Items, mayShowSecret)
	for i, it := range e.Items {
		if it.runsProgram() || c.hasSecret(string(it.Former.State)) {
			e.Step.hide(len(c.record.items) + i)
		}
	}
	for _, n := range e.Step.Items {
		if it := c.findItem(e, n); c.mayWriteSecret(it, r, checked) {
			e.Step.hide(n)
			e.OmitsSecrets = e.OmitsSecrets || it.Kind != model.ObjectPath // such as in an account's comment field
		}
	}
}

func (c *Recorder) hasSecret(text string) bool { return c.Redact(text) != text }

// findItem returns item n from the record, or from the entry e that is about to be added.
func (c *Recorder) findItem(e *entry, n int) *item {
	if n < len(c.record.items) {
		return c.record.items[n]
	}
	return e.Items[n-len(c.record.items)]
}

// mayWriteSecret reports whether a change may write a secret into an object. The rollback's diff would then show the
// secret.
func (c *Recorder) mayWriteSecret(it *item, r *model.Resource, checked *model.Result) bool {
	if it.isContent() && !strings.Contains(checked.Diff, "\n@@") { // no diff was shown, as for a download, so the content is unknown
		return true
	}
	shown := joinShown(r, checked)
	return strings.Contains(shown, hidden) || c.hasSecret(shown)
}

// joinShown returns the values that a report shows of a change.
func joinShown(r *model.Resource, checked *model.Result) string {
	return fmt.Sprint(checked.Diff, checked.Causes, r.Origin.Values)
}

// hide marks item n as possibly containing a secret.
func (s *step) hide(n int) {
	if !slices.Contains(s.Secret, n) && !slices.Contains(s.Hidden, n) {
		s.Hidden = append(s.Hidden, n)
	}
}

// listPlaintextSecrets returns the secrets, or lines of secrets, that appear in clear text in e and that the record does not list
// yet.
func (c *Recorder) listPlaintextSecrets(e *entry, secrets []string) (found []string) {
	texts := []string{e.Step.ID, e.Step.Irreversible}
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
		if len(parts) == 0 { // each line alone is too short to redact
			parts = []string{value}
		}
		found = append(found, parts...)
	}
	return slices.DeleteFunc(found, func(part string) bool { return slices.Contains(c.record.Secrets, part) })
}

// noteTokens keeps a later undo from printing the values of c.Tokens. It adds the tokens in e's undo commands to
// e.Secrets. If the change shows a token, it hides the step's items that are not commands.
func (c *Recorder) noteTokens(e *entry, r *model.Resource, checked *model.Result) {
	if c.Tokens == nil || len(c.Tokens()) == 0 {
		return
	}
	for _, it := range e.Items { // not an earlier entry's item, whose command may be only in the private log
		if it.Kind == model.ObjectCommand {
			e.Secrets = append(e.Secrets, redact.ListContained(c.Tokens(), it.Detail)...)
		}
	}
	if len(redact.ListContained(c.Tokens(), joinShown(r, checked))) == 0 {
		return
	}
	for _, n := range e.Step.Items {
		if c.findItem(e, n).Kind != model.ObjectCommand {
			e.Step.hide(n)
			e.OmitsSecrets = true
		}
	}
}

// runsProgram reports whether restoring the item runs an external program, whose output may contain anything.
func (it *item) runsProgram() bool {
	return !slices.Contains([]string{model.ObjectPath, model.ObjectUser, model.ObjectGroup}, it.Kind)
}

// mayShowSecret reports whether restoring the item may print a secret: it runs a program, or its name or snapshot contains
// one.
func (it *item) mayShowSecret(hide func(string) string) bool {
	text := it.Name + "\n" + string(it.Former.State)
	return it.runsProgram() || hide(text) != text
}

// hides reports whether restoring item n may print a secret that this process cannot redact.
func (c *choice) hides(n int) bool {
	it := c.record.items[n]
	if !c.record.lacksSecrets {
		return false
	}
	isOfOthers := it.isModifiedByOthers || c.drifted[n] // content written by others is unknown
	hasSecret := it.isHidden || it.HasSecret
	return it.runsProgram() || hasSecret || isOfOthers
}

// hasBuiltinMessages reports whether the reasons and notes of the item's rollback contain no text from a program.
func (it *item) hasBuiltinMessages() bool {
	return slices.Contains([]string{"path", "exec", "service", "package"}, it.Reverser)
}

// quoteReasons describes the rollback of item n by the reasons of the original changes, or returns "". The apply has redacted
// those reasons, so they can name the versions of an application while the output of the type's program is hidden.
func (c *choice) quoteReasons(n int) string {
	var reasons []string
	for _, s := range c.owners[n] {
		if s.Reason != "" {
			reasons = append(reasons, s.Reason)
		}
	}
	if len(reasons) == 0 {
		return ""
	}
	return `back to before the change "` + strings.Join(slices.Compact(reasons), "; then ") + `"`
}

// hideResult removes program output and property values from a rollback step's result. The report already omits the
// command, output and diff, because the step is marked sensitive.
func hideResult(it *item, o model.Result) model.Result {
	hasValues := hideValues(it, &o)
	hasBuiltinMessages := it.hasBuiltinMessages()
	switch {
	case o.Status == model.Failed && it.Kind == model.ObjectPath: // these errors contain only the path
	case o.Status == model.Failed && o.Exit != nil:
		o.Reason = fmt.Sprintf("%s; exit %d", details, *o.Exit)
	case o.Status == model.Failed:
		o.Reason = details
	case !hasBuiltinMessages && len(o.RefreshedBy) > 0:
		o.Reason = "refreshed by " + strings.Join(o.RefreshedBy, ", ")
	case hasValues || !hasBuiltinMessages:
		o.Reason = model.DescribeCauses(o.Causes)
	}
	if !hasBuiltinMessages {
		o.Messages = hideMessages(o.Messages, model.MessageNote)
	}
	if it.runsProgram() {
		o.Messages = hideMessages(o.Messages, model.MessageWarning)
	}
	o.Keep = hideKeep(it, o.Keep, hasBuiltinMessages)
	return o
}

// hideValues clears the values in o.Causes that may be secret, and reports whether there were any.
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

func hideKeep(it *item, keep string, hasBuiltinMessages bool) string {
	switch before, _, hasList := strings.Cut(keep, ": "); {
	case keep != "" && it.runsProgram() && !hasBuiltinMessages:
		return details
	case hasList && it.Kind == model.ObjectPath: // the list names the files in a directory
		return before + ": " + hidden
	}
	return keep
}

// mayHaveSecretValue is false for values that settle generates itself: a file type, a mode, or a unit's state.
func mayHaveSecretValue(it *item, cause *model.Cause) bool {
	return it.Kind != model.ObjectUnit && cause.Kind != model.CauseUnwanted && cause.Property != "mode"
}

// hideMessages replaces the messages of one kind, if there are any, with a single placeholder.
func hideMessages(messages model.Messages, kind model.MessageKind) model.Messages {
	others := slices.DeleteFunc(slices.Clone(messages), func(m model.Message) bool { return m.Kind == kind })
	if len(others) == len(messages) {
		return messages
	}
	return append(others, model.Message{Kind: kind, Text: hidden})
}
