package resolve

import (
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

func TestEqualInputsAreComparedOnce(t *testing.T) {
	outputs := []fileset.Pattern{{Base: "/p/a"}, {Base: "/p/b"}}
	resources := make([]model.Resource, 1)
	resources[0].Exec = &model.Exec{Generates: &fileset.Set{Include: outputs}}
	x, all := newOutputIndex(resources), fileset.Pattern{Base: "/p"}
	first := x.listMatches(&fileset.Input{Pattern: all}, model.Pos{})
	cost := x.cost
	if again := x.listMatches(&fileset.Input{Pattern: all}, model.Pos{}); &again[0] != &first[0] || x.cost == cost {
		t.Errorf("the result is not shared, or does not count for the limit: cost %d, then %d", cost, x.cost)
	}
	for _, in := range []fileset.Input{{Pattern: all, Exclude: outputs[:1]}, {Pattern: all, ExcludeInDir: outputs[:1]}} {
		if got := x.listMatches(&in, model.Pos{}); len(got) != 1 || got[0].Base != "/p/b" {
			t.Errorf("%+v matches %v", in, got)
		}
	}
}

func TestWhichOutputsALoopTakesForFiles(t *testing.T) {
	reader, other := model.Pos{Line: 1}, model.Pos{Line: 2}
	for _, c := range []struct {
		name, output           string
		writer, reader         model.Pos
		isLaterStage, mayMatch bool
	}{
		{name: "same loop", output: "out/a", writer: reader, reader: reader},
		{name: "extension", output: "out/a.o", writer: other, reader: reader},
		{name: "later stage", output: "out/a", writer: other, reader: reader, isLaterStage: true},
		{name: "no extension", output: "out/a", writer: other, reader: reader, mayMatch: true},
		{name: "hidden directory", output: "out/.a", writer: other, reader: reader, mayMatch: true},
		{name: "matching name", output: "out/a.h", writer: reader, reader: reader, mayMatch: true},
		{name: "pattern", output: "out/a/**", writer: reader, reader: reader, mayMatch: true},
		{name: "single writer", output: "out/a.o", reader: reader, mayMatch: true},
		{name: "single reader", output: "out/a.o", writer: other, mayMatch: true},
	} {
		resources := []model.Resource{{Pos: c.writer}}
		resources[0].Origin.IsLoopItem = c.writer != model.Pos{}
		resources[0].Exec = &model.Exec{
			Generates: &fileset.Set{Include: []fileset.Pattern{fileset.Parse("/p", c.output)}},
		}
		x := newOutputIndex(resources)
		if c.isLaterStage {
			x.loops.consumers = map[model.Pos]map[model.Pos]bool{reader: {other: true}}
		}
		if got := x.listForLoop(fileset.Parse("/p", "**/*.h"), c.reader); (len(got) > 0) != c.mayMatch {
			t.Errorf("%s: got %d outputs, want a match: %t", c.name, len(got), c.mayMatch)
		}
	}
}
