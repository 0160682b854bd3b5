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
		{
			"nothing has acted since",
			model.Ask{Progress: model.RunProgress{Acted: 2}},
			model.Ask{Progress: model.RunProgress{Acted: 2}},
			false,
		},
		{
			"another type has acted",
			model.Ask{Progress: model.RunProgress{Acted: 2}},
			model.Ask{Progress: model.RunProgress{Acted: 3}},
			true,
		},
		{"a type reads for itself", model.Ask{Progress: model.RunProgress{Acted: 2}}, model.Ask{}, false},
		{"a probe keeps the answer", model.Ask{}, model.Ask{Purpose: model.ForProbe}, false},
		{"the answer of a probe serves no turn", model.Ask{Purpose: model.ForProbe}, model.Ask{}, true},
		{
			"the second walk counts anew",
			model.Ask{Progress: model.RunProgress{Acted: 9}},
			model.Ask{Progress: model.RunProgress{IsRepeated: true}},
			true,
		},
		{
			"something acts in the second walk",
			model.Ask{Progress: model.RunProgress{IsRepeated: true}},
			model.Ask{Progress: model.RunProgress{IsRepeated: true, Acted: 1}},
			true,
		},
		{
			"the walks are over",
			model.Ask{Progress: model.RunProgress{IsRepeated: true, Acted: 9}},
			model.Ask{Purpose: model.ForFinalState},
			true,
		},
		{
			"the checks after the walks share an answer",
			model.Ask{Purpose: model.ForFinalState},
			model.Ask{Purpose: model.ForFinalState},
			false,
		},
	} {
		if got := row.next.Moment().IsAfter(row.known.Moment()); got != row.want {
			t.Errorf("%s: got %v", row.name, got)
		}
	}
}
