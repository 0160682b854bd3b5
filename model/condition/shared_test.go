package condition_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/condition"
)

func TestKeptCodeChargesEachBudgetAlike(t *testing.T) {
	const code = `var.v + 1 > 2 && "this test" != ""`
	var first, second budget.Budget
	describeResults(code, namesWith(3, &condition.Cache{}, &first))
	describeResults(code, namesWith(3, &condition.Cache{}, &second))
	if first != second || first == (budget.Budget{}) {
		t.Errorf("got %v and %v", first, second)
	}
}

func TestLoadsRunKeptCodeAtTheSameTime(t *testing.T) {
	var loads sync.WaitGroup
	for v := range 8 {
		loads.Go(func() {
			want := fmt.Sprintf("%v, <nil>; %[1]v, <nil>", v == 3)
			for range 200 {
				if got := describeResults("len(filter(1..50, # <= var.v)) == 3", namesWith(v, nil, &budget.Budget{})); got != want {
					t.Errorf("got %s for %d", got, v)
					return
				}
			}
		})
	}
	loads.Wait()
}
