package model

import (
	"reflect"
	"testing"
)

func TestASuspensionLastsUntilItsEnd(t *testing.T) {
	created := &Creation{ID: "service#old", Object: UnitObject("old.service"), Part: "started"}
	stopped := Suspension{Unit: "old.service", Of: created.Key(), Ports: []string{"tcp/0050"}}
	for name, c := range map[string]struct {
		last Record
		want []Suspension
	}{
		"the next run": {Record{Kind: RecordRun, Run: "2"}, []Suspension{stopped}},
		"its end":      {Suspension{Unit: stopped.Unit, Of: stopped.Of, Ended: true}.Record(), nil},
		"the removal":  {(&Creation{Object: created.Object, Part: created.Part}).Record(), nil},
		"forget":       {Record{Kind: RecordForget, ID: created.ID}, nil},
	} {
		m := Replay([]Record{created.Record(), Suspension{Unit: stopped.Unit, Of: stopped.Of}.Record(), stopped.Record(), c.last})
		if got := Replay(m.Records()).Suspended; !reflect.DeepEqual(got, c.want) || len(m.Suspended) != len(c.want) {
			t.Errorf("after %s: got %v, compacted %v, want %v", name, m.Suspended, got, c.want)
		}
	}
}
