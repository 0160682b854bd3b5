package undo_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
)

func TestWhenARunIsTakenBack(t *testing.T) {
	release := change{id: "path#version", from: "1", to: "2", remainder: "the migration"}
	onlyConf := undo.Order{Only: []string{"conf"}}
	for _, c := range []struct {
		name    string
		changes []change
		orders  []undo.Order
		fails   string
		want    bool
	}{
		{name: "all is back", changes: []change{conf, motd}, orders: []undo.Order{automatic}, want: true},
		{name: "only the migration of a release stays", changes: []change{release}, orders: []undo.Order{automatic}, want: true},
		{name: "a second undo has taken the rest", changes: []change{conf, motd}, orders: []undo.Order{onlyConf, {}}, want: true},
		{name: "not without an undo", changes: []change{conf}},
		{name: "not after the undo of a part", changes: []change{conf, motd}, orders: []undo.Order{onlyConf}},
		{name: "not while a new package stays", changes: []change{conf, {id: "package#vim", to: "1"}}, orders: []undo.Order{automatic}},
		{name: "not after a command that has no undo", changes: []change{motd, migrate}, orders: []undo.Order{automatic}},
		{name: "not with undo: false", changes: []change{motd, {id: "exec#seed", stays: true}}, orders: []undo.Order{automatic}},
		{name: "not after a step has failed", changes: []change{conf, motd}, orders: []undo.Order{automatic}, fails: "path#motd"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			m.apply(c.changes...)
			m.fails = c.fails
			record := m.findNext(false)
			for _, order := range c.orders {
				_, err := undo.Run(t.Context(), record, order, m.newOptions())
				m.must(err)
			}
			expect(t, "it is taken back", record.IsRolledBack(), c.want)
		})
	}
}
