package walk

import (
	"context"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Foresee plans resources outside of a walk, and returns their results. It records nothing and shows nothing.
// opts.Act is engine.Preview, or a function that ends in it.
func Foresee(ctx context.Context, plan *model.Plan, opts engine.Options) []model.Result {
	opts.Journal = engine.NoJournal{}
	opts.Now = time.Now
	results, _ := engine.Run(ctx, plan, opts) // only a journal or a saved plan makes an error
	return results
}
