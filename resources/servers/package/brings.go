package pkg

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// releaseName matches the usual names of packages that only add a repository, such as epel-release and mysql-apt-config.
// The caller excludes lsb-release.
var releaseName = model.Pattern(`-(release|repos?|apt-(source|config))($|[-_.:])`)

// noteRepository records during a plan that this resource will install a package that adds a repository. Later resources
// then expect versions that the index does not have yet.
func (c *checking) noteRepository(ctx context.Context) {
	if !c.ask.Preview || !c.d.Act || c.d.Quiet || c.d.MayChange || c.r.removes() {
		return
	}
	if slices.ContainsFunc(c.r.targets, func(t target) bool { return c.bringsRepository(ctx, t) }) {
		c.db.expectsSources.Store(true)
	}
}

// bringsRepository reports whether a package may add a repository. It inspects a local package file, and otherwise guesses
// from the name.
func (c *checking) bringsRepository(ctx context.Context, t target) bool {
	if t.isFile {
		return t.file == "" || c.m.AddsSource != nil && c.m.AddsSource(ctx, t.file)
	}
	return t.name != "lsb-release" && releaseName().MatchString(t.name)
}
