package engine_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/engine"
)

// describePairs returns the commands of n pairs around one step.
func describePairs(n int, isNested bool) string {
	var b strings.Builder
	b.WriteString("o0: {}; ")
	for i := 1; i <= n; i++ {
		outer := 0
		if isNested {
			outer = i - 1
		}
		fmt.Fprintf(&b, "o%d: {require: #o%d}; c%[1]d: {closes: #o%[1]d}; ", i, outer)
	}
	return b.String() + "step: {require: #o*}"
}

func TestPlanOfPairsThatShareAStepAllocatesLinearly(t *testing.T) {
	count := func(n int) float64 {
		s, m := loadSite(t, describePairs(n, false))
		return testing.AllocsPerRun(1, func() { s.walk(t.Context(), m, engine.Options{Act: engine.Preview}) })
	}
	if few, many := count(30), count(300); many > 15*few {
		t.Errorf("got %v allocations for 30 pairs, and %v for 300", few, many)
	}
}

func TestRefusalOfTooManyPairsNamesThem(t *testing.T) {
	for _, commands := range []string{describePairs(600, true), describePairs(5000, false)} {
		_, problems := newSite().load(commands)
		if len(problems) != 1 || !strings.Contains(problems[0].Message, "because of its pairs of commands") {
			t.Errorf("got %v", problems)
		}
	}
}
