package task

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestMergeResultsKeepsTheFlagsOfMessages(t *testing.T) {
	note := model.Messages{{Kind: model.MessageNote, Text: "a"}}
	alert := model.Messages{{Kind: model.MessageNote, Text: "a", IsAlert: true}}
	warning := model.Messages{{Kind: model.MessageWarning, Text: "a"}}
	once := model.Messages{{Kind: model.MessageWarning, Text: "a", IsOnce: true}}
	for _, row := range []struct {
		name                  string
		earlier, latest, want model.Messages
	}{
		{"different messages", alert, once, slices.Concat(alert, once)},
		{"an earlier alert", alert, note, alert},
		{"a later alert", note, alert, alert},
		{"an earlier warning for one apply", once, warning, once},
		{"a later warning for one apply", warning, once, once},
	} {
		for _, status := range []model.Status{model.Stable, model.NotReached} { // either result is the basis
			earlier := model.Result{Status: model.Stable, Messages: row.earlier}
			got := mergeResults(earlier, model.Result{Status: status, Messages: row.latest})
			if !slices.Equal(got.Messages, row.want) {
				t.Errorf("%s, %s: got %v, want %v", row.name, status, got.Messages, row.want)
			}
		}
	}
}
