package model_test

import (
	"fmt"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestMessages(t *testing.T) {
	var flagged model.Messages
	flagged.Alert("n")
	flagged.WarnOnce("w")
	for _, row := range []struct {
		name   string
		change func(*model.Messages)
		want   string // warnings, notes, alerts, once
	}{
		{"each kind keeps its order", func(m *model.Messages) { m.Note("a"); m.Warn("b") }, "[w b] [n a] [] []"},
		{"an alert is a note", func(m *model.Messages) { m.Alert("a") }, "[w] [n a] [a] []"},
		{"a note for one apply", func(m *model.Messages) { m.NoteOnce("a") }, "[w] [n a] [] [a]"},
		{"only notes become alerts", func(m *model.Messages) { m.MarkAlerts([]string{"w", "n"}) }, "[w] [n] [n] []"},
		{"a merge repeats only warnings", func(m *model.Messages) { m.Merge(flagged) }, "[w w] [n] [n] [w]"},
	} {
		shared := append(make(model.Messages, 0, 4), model.NewMessages([]string{"w"}, []string{"n"})...)
		before := fmt.Sprint(shared[:cap(shared)])
		m := shared
		row.change(&m)
		if got := fmt.Sprint(m.Warnings(), m.Notes(), m.Alerts(), m.Once()); got != row.want {
			t.Errorf("%s: got %s, want %s", row.name, got, row.want)
		}
		if after := fmt.Sprint(shared[:cap(shared)]); after != before {
			t.Errorf("%s: a copy has changed to %s", row.name, after)
		}
	}
}
