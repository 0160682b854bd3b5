package pkg

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// releaseName matches the usual names of packages that exist to add a repository, such as
// epel-release and mysql-apt-config. lsb-release is not among them.
var releaseName = model.Pattern(`-(release|repos?|apt-(source|config))($|[-_.:])`)

// noteRepository tells the later checks of a plan when this resource is going to install a package
// that adds a repository. The index does not have their versions yet.
func (c *checking) noteRepository(ctx context.Context) {
	if !c.ask.Preview || !c.d.Act || c.d.Quiet || c.d.MayChange || c.r.removes() {
		return
	}
	if slices.ContainsFunc(c.r.targets, func(t target) bool { return c.bringsRepository(ctx, t) }) {
		c.db.expectsSources.Store(true)
	}
}

// bringsRepository reads a package that is a file of this machine. Other packages are not downloaded yet.
func (c *checking) bringsRepository(ctx context.Context, t target) bool {
	if t.isFile {
		return t.file == "" || c.m.AddsSource != nil && c.m.AddsSource(ctx, t.file)
	}
	return t.name != "lsb-release" && releaseName().MatchString(t.name)
}
