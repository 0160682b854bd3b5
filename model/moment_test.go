package model_test

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestWhenAnAnswerIsOutOfDate(t *testing.T) {
	for _, row := range []struct {
		name        string
		known, next model.Ask
		want        bool
	}{
		{"nothing has acted since", model.Ask{Acted: 2}, model.Ask{Acted: 2}, false},
		{"another type has acted", model.Ask{Acted: 2}, model.Ask{Acted: 3}, true},
		{"a type reads for itself", model.Ask{Acted: 2}, model.Ask{}, false},
		{"a check aside keeps the answer", model.Ask{}, model.Ask{IsAside: true}, false},
		{"the answer of a check aside serves no turn", model.Ask{IsAside: true}, model.Ask{}, true},
		{"the second walk counts anew", model.Ask{Acted: 9}, model.Ask{IsRepeated: true}, true},
		{"something acts in the second walk", model.Ask{IsRepeated: true}, model.Ask{IsRepeated: true, Acted: 1}, true},
		{"the walks are over", model.Ask{IsRepeated: true, Acted: 9}, model.Ask{IsAfterWalks: true}, true},
		{"the checks after the walks share an answer", model.Ask{IsAfterWalks: true}, model.Ask{IsAfterWalks: true}, false},
	} {
		if got := row.next.Moment().IsAfter(row.known.Moment()); got != row.want {
			t.Errorf("%s: got %v", row.name, got)
		}
	}
}
