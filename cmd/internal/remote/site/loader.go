package site

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/run/watchdog"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Loader loads a manifest to look at it, within the limits of every load.
type Loader struct {
	Limits watchdog.Limits
	Types  func(manifests.Source) (manifests.Source, []model.Type) // gives a source its budget and its types
}

// Paths are the paths of resources that a loaded manifest no longer has.
type Paths struct {
	Inputs  []model.ReadPath // of commands
	Managed []string
}

// ReadPaths loads a manifest. The error says that a limit or the context has ended that.
func (l Loader) ReadPaths(ctx context.Context, src manifests.Source) (manifests.Result, *Paths, error) {
	paths := &Paths{}
	result, err := watchdog.Run(ctx, l.Limits, func() manifests.Result {
		src, types := l.Types(src)
		for i, t := range types {
			types[i].Decode = func(b *model.Body) model.Spec {
				defer paths.note(b)
				return t.Decode(b)
			}
		}
		return manifests.Read(src, types)
	})
	return result, paths, err
}

func (p *Paths) note(b *model.Body) {
	if b.Off {
		return
	}
	for _, read := range b.Reads {
		if read.By == model.ByInputs {
			p.Inputs = append(p.Inputs, read)
		}
	}
	for _, claim := range b.Claims {
		p.Managed = append(p.Managed, claim.Path)
	}
	p.Managed = append(append(p.Managed, b.Makes...), b.Occupied.Path)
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
			problems[i].Suggestion = "on the hosts that is a directory of settle: write an absolute path, or give --allow-relative"
		}
		return problems
	})
}
