package project

import (
	"context"
	"os"
	"time"

	"github.com/settle-cm/settle/cmd/internal/project/typetable"
	"github.com/settle-cm/settle/cmd/internal/run/watchdog"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/resources"
)

// This file has each call of the loader for a user's manifest, on the admin's machine and on a host.

// findLimits returns the limits for work that the budget of a manifest misses. The time is far
// above that of the budget, so that slow machines load large manifests too.
func findLimits() watchdog.Limits {
	limits := watchdog.Limits{Time: 30 * time.Second, Memory: 660 << 20}
	if os.Getenv(budget.LargeVariable) != "" || os.Getenv("GOMEMLIMIT") != "" {
		limits.Time, limits.Memory = budget.LargeTimes*limits.Time, budget.LargeTimes*limits.Memory
	}
	return limits
}

// ReadOptions change what Read gives the loader.
type ReadOptions struct {
	World resources.World
	// Adjust sees the source and the types before the loader does, and may change them. It may be nil.
	Adjust func(*manifests.Source, []model.Type)
}

// Read loads a manifest with settle's types and a new budget. The error says that a limit or the context has ended the load.
func Read(ctx context.Context, src manifests.Source, o ReadOptions) (manifests.Result, error) {
	return watchdog.Run(ctx, findLimits(), func() manifests.Result {
		src, types := typetable.ShareBudget(src, o.World)
		if o.Adjust != nil {
			o.Adjust(&src, types)
		}
		return manifests.Read(src, types)
	})
}

// Render returns a manifest with its values put in, as manifests.Render does. It is for a source that has loaded within the limits.
func Render(src manifests.Source) (text []byte, problems, warnings model.Problems) {
	return manifests.Render(typetable.ShareBudget(src, resources.World{}))
}

// RenderWithinLimits returns the text of Render, which is nil for a manifest with problems. The error is that of Read.
func RenderWithinLimits(ctx context.Context, src manifests.Source) ([]byte, error) {
	return watchdog.Run(ctx, findLimits(), func() []byte {
		text, _, _ := Render(src)
		return text
	})
}

// ReadGraph loads a manifest whose only problems are cycles, as manifests.LoadGraph does. It is for a source that has loaded within the limits.
func ReadGraph(src manifests.Source) (*model.Manifest, [][]int) {
	return manifests.LoadGraph(typetable.ShareBudget(src, resources.World{}))
}

// readName has the loader evaluate only the name. The manifest of the result has only Name and Identity.
func readName(src manifests.Source) manifests.Result {
	m, problems := manifests.Identify(src)
	return manifests.Result{Manifest: m, Problems: problems}
}
