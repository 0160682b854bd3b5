package task

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// mergeResults returns the result of a resource for the report, given its results in the earlier selections and in
// the latest selection.
func mergeResults(earlier, latest model.Result) model.Result {
	merged := latest
	switch {
	case earlier.Status == model.NotReached:
		return latest
	case earlier.Status.IsDue() && latest.Status.IsDue():
		merged = earlier // see addRepeat
	case hasRun(&earlier) && !latest.Acted && latest.Status != model.Failed, latest.Status == model.NotReached:
		merged = earlier
	case earlier.Status == model.Changed && latest.Status == model.Stable:
		merged.Status = model.Changed
	}
	if earlier.Acted && latest.Acted {
		merged.Duration += earlier.Duration
	}
	merged.Messages = mergeMessages(earlier.Messages, latest.Messages)
	return merged
}

// mergeMessages adds latest to earlier. A message that earlier already has is not repeated, but gains the new flags.
func mergeMessages(earlier, latest model.Messages) model.Messages {
	merged := slices.Clone(earlier)
	for _, next := range latest {
		i := slices.IndexFunc(earlier, func(m model.Message) bool { return m.Kind == next.Kind && m.Text == next.Text })
		if i < 0 {
			merged = append(merged, next)
			continue
		}
		merged[i].IsAlert = merged[i].IsAlert || next.IsAlert
		merged[i].IsOnce = merged[i].IsOnce || next.IsOnce
	}
	return merged
}

// explainIdle returns why no command of the finished selection's name has run, or "".
func (s *Selections) explainIdle(results []model.Result) string {
	if s.HasConcurrentPhase() && s.underLock == nil || s.current().last().isDependency {
		return ""
	}
	var named *model.Resource
	reason, mayForce := "", false
	for n := range s.manifest.Resources {
		command, o := &s.manifest.Resources[n], &results[n]
		if command.ID() == s.names[0] {
			named, reason = command, o.Reason
		}
		if !s.isMember(o.ID) || command.IsGroup() {
			continue
		}
		if hasRun(o) {
			return ""
		}
		mayForce = mayForce || !s.isForced() && isForceable(command, o)
	}
	if len(s.manifest.Resources) == 0 {
		return strings.TrimPrefix(s.names[0], "exec#") + " did not run: it no longer exists after an earlier command"
	}
	if named == nil { // a fact has replaced it by several commands
		return ""
	}
	if named.IsGroup() && s.current().last().hoisted != nil { // its earlier members have their own selections
		return ""
	}
	return s.describeIdle(named, reason, mayForce)
}

// describeIdle returns the line for a selection in which no command has run. named is the selection's first name, and
// reason its own.
func (s *Selections) describeIdle(named *model.Resource, reason string, mayForce bool) string {
	subject := named.Name
	switch {
	case len(s.names) > 1:
		subject, reason = strings.ReplaceAll(model.ListPaths(s.names), "exec#", ""), "none of them is due"
	case named.IsGroup() && named.Off == nil:
		reason = "no command of the group is due"
	}
	if mayForce && named.Off == nil {
		reason += "; --force runs it"
	}
	if s.run.IsPlan {
		return subject + " would not run: " + reason
	}
	return subject + " did not run: " + reason
}

// isForceable reports whether only `inputs`, `creates` or `refreshonly` has kept a command from running.
func isForceable(command *model.Resource, o *model.Result) bool {
	isUnpairedExec := command.Exec != nil && command.Pair == nil
	return isUnpairedExec && !model.HasCause(o.Causes, model.CauseGuard) && !model.HasCause(o.Causes, model.CauseOff)
}
