package scope

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/manifests"
)

func TestEachLoadHasItsOwnGivenValues(t *testing.T) {
	p := &Project{}
	for _, text := range []string{"first", "second"} {
		p.Loaded = &project.Loaded{}
		p.Source.Vars = []manifests.Given{{Key: "token", Text: text}}
		if got := p.recallGiven(); !slices.Equal(got, []string{"token=" + text}) {
			t.Errorf("%s load: got %q", text, got)
		}
	}
}
