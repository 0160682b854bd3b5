package budget

import (
	"math"
	"strings"
	"testing"
)

func TestEachKindExhaustsABudgetAtItsAmount(t *testing.T) {
	for w, work := range works {
		var b Budget
		if !b.Spend(Work(w), work.most) || b.Err() != nil {
			t.Errorf("%s: its whole amount is refused", work.noun)
		}
		if b.Spend(Work(w), work.most/100) || !strings.Contains(b.Err().Error(), work.noun) {
			t.Errorf("%s: one percent more gives %v", work.noun, b.Err())
		}
	}
}

func TestKindsAddUpAndTheLargestIsNamed(t *testing.T) {
	var b Budget
	b.Spend(Paths, works[Paths].most*7/10)
	if b.Spend(Items, works[Items].most*4/10) {
		t.Fatal("110 % fit")
	}
	if b.Spend(Steps, math.MaxInt) || !strings.Contains(b.Err().Error(), "paths") {
		t.Errorf("later work changed the answer: %v", b.Err())
	}
}

func TestLargeAndUnlimitedBudgets(t *testing.T) {
	large := Budget{Large: true}
	if !large.Spend(Items, 9*works[Items].most) || large.Spend(Items, math.MaxInt) {
		t.Error("a large budget is not ten times the usual one")
	}
	var none *Budget
	if !none.Spend(Items, math.MaxInt) || none.Err() != nil {
		t.Error("nil has a limit")
	}
}
