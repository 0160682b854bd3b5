package exit

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// See sets the refusal's settle help topic, unless r is nil or already has a topic. It returns r.
func (r *Refusal) See(topic string) *Refusal {
	if r != nil {
		r.Topic = cmp.Or(r.Topic, topic)
	}
	return r
}

// FindTopic returns the settle help topic of the first failure that has a topic. own is the command's default topic.
func FindTopic(endings []Ending, own string) string {
	for i := range endings {
		e := &endings[i]
		topic := cmp.Or(cmp.Or(e.Refused, &Refusal{}).Topic, TopicOf(e.Report), own)
		isByUser := signalled(e) != 0 || e.Declined
		if topic != "" && !IsSuccess(Code(*e)) && !isByUser && e.Bug == nil {
			return topic
		}
	}
	return ""
}

// TopicOf returns the settle help topic for the failure in report r, or "". r may be nil.
func TopicOf(r *model.Report) string {
	switch {
	case r == nil:
		return ""
	case hasFailed(r, model.CheckAccess):
		return "access-guide#who-must-get-in"
	case hasFailed(r, model.CheckOthers), hasFailed(r, model.CheckOnlyFrom):
		return "access-guide#who-must-stay-out"
	case r.Held != nil || r.Undo != nil:
		return "undo-guide"
	case r.CountFailedChecks() > len(r.ListEarlyChecks())+r.CountUnmet():
		return "undo-guide#checks"
	case slices.ContainsFunc(r.Problems, func(p model.Problem) bool { return strings.HasSuffix(p.File, ".age") }):
		return "secrets"
	case len(r.Problems) > 0, r.ExitCode == Denied, r.Summary.Count[model.Failed] > 0 && r.Manifest != "":
		return "troubleshooting#messages"
	case r.CountUnmet() > 0:
		return "reference#unmet"
	}
	return ""
}

func hasFailed(r *model.Report, check string) bool {
	return slices.ContainsFunc(r.Checks, func(c model.CheckReport) bool { return c.ID == check && c.Status == model.CheckFailed })
}
