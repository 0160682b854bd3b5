package engine_test

import (
	"context"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// slowSpec moves a clock by 30 ms in its check, and by 500 ms when it acts.
type slowSpec struct {
	now   time.Time
	isDue bool
}

func (*slowSpec) About() model.About { return model.About{} }

func (s *slowSpec) Check(context.Context, model.Ask) (model.Decision, error) {
	s.now = s.now.Add(30 * time.Millisecond)
	return model.Decision{Act: s.isDue}, nil
}

func (s *slowSpec) Run(context.Context, model.Stage) (model.Effect, error) {
	s.now = s.now.Add(500 * time.Millisecond)
	return model.Effect{Began: true}, nil
}

func TestTimeOfACheckIsReported(t *testing.T) {
	for name, c := range map[string]struct {
		act      engine.Act
		isDue    bool
		actingMS int64
	}{"unchanged": {engine.Apply, false, 0}, "changed": {engine.Apply, true, 500}, "planned": {engine.Preview, true, 0}} {
		spec := &slowSpec{isDue: c.isDue}
		m := &model.Manifest{Resources: []model.Resource{{Type: "exec", Name: "a", Spec: spec}}}
		opts := engine.Options{Act: c.act, Journal: engine.NoJournal{}, Now: func() time.Time { return spec.now }}
		results, err := engine.Run(t.Context(), &model.Plan{Manifest: m}, opts)
		if err != nil {
			t.Fatal(err)
		}
		if r := model.NewResourceReport(&m.Resources[0], &results[0], nil); r.CheckMS != 30 || r.DurationMS != c.actingMS {
			t.Errorf("%s: check_ms is %d, and duration_ms %d", name, r.CheckMS, r.DurationMS)
		}
	}
}
