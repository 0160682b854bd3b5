package prune

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Jobs says where the jobs of this run's CI project have checked the manifest out. It is empty outside CI.
type Jobs struct {
	Dir       string            // the checkout of this job, without symlinks
	Checkouts map[string]string // the directory of each checkout, by the path of its manifest file
	Origins   []string          // the values of Options.Origin in jobs that have applied over ssh
}

// findOtherCheckout returns the manifest file of another job's checkout if that checkout contains
// the object of a record, and otherwise "". If checkouts are nested, the innermost one counts.
//
// A relative path names another file in each checkout. So the file in the other checkout has no
// owner in this run, although the manifest may still declare it.
func (p *Records) findOtherCheckout(c *model.Creation) string {
	// The kind is not compared, because types such as git and certificate name their objects by a path too.
	if len(p.Options.Jobs.Checkouts) < 2 || !path.IsAbs(c.Name) {
		return ""
	}
	for dir := p.Resolve(c.Name); len(dir) > 1 && dir != p.Options.Jobs.Dir; dir = path.Dir(dir) {
		if manifest := p.manifestsByDir()[dir]; manifest != "" {
			return manifest
		}
	}
	return ""
}

// listManifestsByDir inverts Jobs.Checkouts. If symlinks give a manifest several paths, it takes the last in sort order.
func (p *Records) listManifestsByDir() map[string]string {
	manifests := map[string]string{}
	for manifest, dir := range p.Options.Jobs.Checkouts {
		manifests[dir] = max(manifests[dir], manifest)
	}
	return manifests
}

// assignToCheckout keeps a record for the next job in the checkout of a manifest file. It sets
// Rival, so that a run outside CI, or of an earlier release, does not prune the object either.
func assignToCheckout(c *model.Creation, manifest string) *model.Creation {
	next := *c
	next.Rival = manifest
	return &next
}

// isOriginOfJob reports whether the stamp of an origin comes from a job of this run's CI project.
func (p *Records) isOriginOfJob(stamp string) bool {
	return slices.ContainsFunc(p.Options.Jobs.Origins, func(origin string) bool { return stampOrigin(origin) == stamp })
}
