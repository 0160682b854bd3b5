package site

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/bundle"
	"github.com/settle-cm/settle/cmd/internal/watchdog"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Loader loads a manifest to look at it, within the limits of every load.
type Loader struct {
	Limits watchdog.Limits
	Types  func(manifests.Source) (manifests.Source, []model.Type) // gives a source its budget and its types
}

// Read loads a manifest. The error says that a limit or the context has ended that.
func (l Loader) Read(ctx context.Context, src manifests.Source) (manifests.Result, error) {
	return watchdog.Run(ctx, l.Limits, func() manifests.Result { return manifests.Read(l.Types(src)) })
}

// FindRelative returns a problem for each managed path in the manifest's directory, and none for
// a manifest that has other problems. dir is the directory on a host, and "" for the operator:
// there an absolute path of the host may happen to be in it.
func (l Loader) FindRelative(ctx context.Context, src manifests.Source, dir string) (model.Problems, error) {
	return watchdog.Run(ctx, l.Limits, func() model.Problems {
		text, _, _ := manifests.Render(l.Types(src))
		if text == nil {
			return nil
		}
		problems := bundle.FindManaged(manifests.JSON(text), dir)
		for i := range problems {
			problems[i].File = src.Path
			problems[i].Suggestion = "each edit replaces that directory on the hosts: write an absolute path, or give --allow-relative"
		}
		return problems
	})
}
