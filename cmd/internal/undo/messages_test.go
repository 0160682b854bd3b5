package undo

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestHideMessages(t *testing.T) {
	note := model.Message{Kind: model.MessageNote, Text: "a"}
	alert := model.Message{Kind: model.MessageNote, Text: "b", IsAlert: true}
	warning := model.Message{Kind: model.MessageWarning, Text: "c"}
	for name, row := range map[string]struct {
		kind        model.MessageKind
		given, want model.Messages
	}{
		"no warning": {model.MessageWarning, model.Messages{note}, model.Messages{note}},
		"two warnings": {
			model.MessageWarning,
			model.Messages{warning, note, warning},
			model.Messages{note, {Kind: model.MessageWarning, Text: hidden}},
		},
		"an alert": {model.MessageNote, model.Messages{alert}, model.Messages{{Kind: model.MessageNote, Text: hidden}}},
	} {
		if got := hideMessages(row.given, row.kind); !slices.Equal(got, row.want) {
			t.Errorf("%s: got %v, want %v", name, got, row.want)
		}
	}
}
