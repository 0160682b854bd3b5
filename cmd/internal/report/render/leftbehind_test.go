package render

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestNoNoteAdvisesToForgetAccess(t *testing.T) {
	t.Parallel()
	const forget = "settle forget user#ben keeps it for good, and ends this note"
	for _, c := range []struct {
		situation string
		left      model.LeftBehind
		want      []string
	}{
		{"an account without a login", model.LeftBehind{Kept: "it was there before"}, []string{forget}},
		{"an open account is unmet instead", model.LeftBehind{Access: model.AccessUnmet, Kept: "it is held"}, nil},
		{"a closed account", model.LeftBehind{Access: model.AccessClosed}, nil},
		{"a closed account that pruning keeps", model.LeftBehind{Access: model.AccessClosed, Kept: "it owns /a"}, []string{forget}},
		{"a partial run", model.LeftBehind{Access: model.AccessKept, Kept: "--only"}, []string{"it may still give access"}},
	} {
		c.left.ID, c.left.Object = "user#ben", model.UserObject("ben")
		var got []string
		for _, note := range leftBehindNotes(&model.Report{LeftBehind: []model.LeftBehind{c.left}}) {
			got = append(got, note.Suggestion)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}
