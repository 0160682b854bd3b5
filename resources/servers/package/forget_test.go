package pkg

import (
	"context"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Each name of settle task starts at the same moment, so only Forget makes the database look at its files again.
func TestForgetComparesTheStampAgain(t *testing.T) {
	t.Parallel()
	stamp, queries, caches := "first", 0, &kit.Caches{}
	manager := Manager{
		Stamp: func() string { return stamp },
		Table: func(context.Context) (packages.Table, error) { queries++; return packages.Table{}, nil },
	}
	db := newMachine(Options{Managers: map[string]Manager{"apt": manager}, Caches: caches}).databases["apt"]
	for _, step := range []struct {
		stamp string
		want  int
	}{{"first", 1}, {"first", 1}, {"second", 2}} {
		stamp = step.stamp
		if _, err := db.read(t.Context(), model.Moment{}); err != nil || queries != step.want {
			t.Fatalf("with the stamp %s: got %d queries and the error %v, want %d queries", stamp, queries, err, step.want)
		}
		caches.Forget()
	}
}
