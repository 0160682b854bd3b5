package prune_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
)

// 0.12 has recorded each line with Ends, and without AutoPrune.
func TestLineOfThePreviousReleaseGoesOnlyIfItIsEdited(t *testing.T) {
	record := recorded{seen(madeLine("allow", "/etc/a", "1.1.1.1"))}
	for _, c := range []struct {
		name     string
		declared model.Resource
		want     bool
	}{
		{"edited", line("allow", "/etc/a", "2.2.2.2"), true},
		{"deleted", line("other", "/etc/a", "2.2.2.2"), false},
		{"moved to another file", line("allow", "/etc/b", "1.1.1.1"), false},
	} {
		p := prune.Review(options(declared{c.declared}, record, withoutPrune))
		if got := p.Prunes(p.Leftovers[0]); got != c.want {
			t.Errorf("%s: Prunes = %t", c.name, got)
		}
	}
}

func TestFoundJobIsLeftBehindWithAdvice(t *testing.T) {
	job := found(made("cron#old", model.Object{Kind: program.KindOf("cron"), Name: "old"}))
	job.AutoPrune = true
	left := prune.Review(options(declared{file("a", "/srv/a")}, recorded{job}, withoutPrune)).Leftovers
	if len(left) != 1 || !strings.Contains(left[0].Stay.Text, "ensure: absent") {
		t.Errorf("got %+v", left)
	}
}
