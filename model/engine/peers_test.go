package engine

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
)

// joiner is a resource that is always due, and notes the peers that it is told of.
type joiner struct {
	joins, fails bool
	peers        string
}

func (j *joiner) About() model.About { return model.About{Joins: j.joins} }

func (j *joiner) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	if ask.Peers != nil {
		for _, r := range ask.Peers() {
			j.peers += r.Name
		}
	}
	return model.Decision{Act: true}, nil
}

func (j *joiner) Run(context.Context, model.Stage) (model.Effect, error) {
	if j.fails {
		return model.Effect{}, errors.New("it fails")
	}
	return model.Effect{Began: true}, nil
}

// Resources are letters in the order of the run. x fails, o is off, n does not join, and
// "b<a" requires a. The peers of each resource are listed, separated by commas.
func TestPeersFollowEachOtherWithoutEdges(t *testing.T) {
	for _, row := range []struct {
		resources string
		act       Act
		want      string
	}{
		{"a b c", Preview, "abc,abc,abc"},
		{"a b c", Apply, "abc,bc,c"},
		{"a b<a c", Preview, ",bc,bc"},
		{"a n b", Preview, ",,"},
		{"a o b", Preview, "ab,,ab"},
		{"a o<a b<o", Preview, ",,"},
		{"x n a b<x c", Apply, ",,ac,,c"},
	} {
		m, index := &model.Manifest{}, map[string]int{}
		for i, word := range strings.Fields(row.resources) {
			name, on, _ := strings.Cut(word, "<")
			r := model.Resource{
				Type: "t", Name: name, Spec: &joiner{joins: name != "n", fails: name == "x"},
				Tries: 1,
			}
			if on != "" {
				r.Upstream = []model.Edge{{On: index[on]}}
			}
			if name == "o" {
				r.Off = &model.Off{Reason: "when is false"}
			}
			m.Resources, m.Order, index[name] = append(m.Resources, r), append(m.Order, i), i
		}
		if _, err := Run(t.Context(), &model.Plan{Manifest: m}, Options{Act: row.act, Journal: NoJournal{}, Now: time.Now}); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range m.Resources {
			j, _ := r.Spec.(*joiner)
			got = append(got, j.peers)
		}
		if strings.Join(got, ",") != row.want {
			t.Errorf("%s: peers %q, want %q", row.resources, got, row.want)
		}
	}
}
