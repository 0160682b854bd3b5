package resolve

import (
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

func TestEqualInputsAreComparedOnce(t *testing.T) {
	outputs := []fileset.Pattern{{Base: "/p/a"}, {Base: "/p/b"}}
	resources := make([]model.Resource, 1)
	resources[0].Footprint.Generates = &fileset.Set{Include: outputs}
	x, all := newOutputIndex(resources), fileset.Pattern{Base: "/p"}
	first := x.listMatches(&fileset.Input{Pattern: all})
	cost := x.cost
	if again := x.listMatches(&fileset.Input{Pattern: all}); &again[0] != &first[0] || x.cost == cost {
		t.Errorf("the result is not shared, or does not count for the limit: cost %d, then %d", cost, x.cost)
	}
	for _, in := range []fileset.Input{{Pattern: all, Exclude: outputs[:1]}, {Pattern: all, ExcludeInDir: outputs[:1]}} {
		if got := x.listMatches(&in); len(got) != 1 || got[0].Base != "/p/b" {
			t.Errorf("%+v matches %v", in, got)
		}
	}
}
