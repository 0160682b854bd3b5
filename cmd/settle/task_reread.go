package main

import (
	"context"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/providers/facts"
)

// rereadInputs updates the values that another run may have changed while a task waited for the lock. It keeps what can be
// read only once: a pipe, and a typed password.
func (a *app) rereadInputs(ctx context.Context, in *project.Values) {
	in.Host = sync.OnceValues(func() (map[string]any, error) { return facts.Host(ctx) })
	reread := func(flag string, files []manifests.ValueFile) {
		for n, file := range files {
			if file.Path != "-" && isRegularFile(file.Path) {
				read := project.Values{Refused: in.Refused} // in.Files has the path already
				files[n] = a.valueFile(ctx, &read, flag, file.Path)
				in.Refused = read.Refused
			}
		}
	}
	reread("--var-file", in.VarFiles)
	reread("--facts-file", in.FactFiles)
	a.environSecrets.Add(scope.ListGivenTokens(&in.Inputs)...)
}
