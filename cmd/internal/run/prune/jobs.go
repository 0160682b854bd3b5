package prune

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// Jobs lists where the jobs of this run's CI project checked out the manifest. It is empty outside CI.
type Jobs struct {
	Dir       string            // this job's checkout, with symlinks resolved
	Checkouts map[string]string // checkout directory by manifest path
	Origins   []string          // digests of the runner directories that applied over ssh
}

// findOtherCheckout returns the manifest path of another CI job's checkout if c's object belongs to it, or "". A relative
// path names a different file in each checkout, so the other checkout's file looks orphaned although the manifest may still
// declare it.
func (p *Records) findOtherCheckout(c *model.Creation) string {
	// The kind is not compared, because types such as git and certificate name their objects by a path too.
	if len(p.Options.Jobs.Checkouts) < 2 || !path.IsAbs(c.Name) {
		return ""
	}
	return cmp.Or(p.findCheckoutAround(c), p.findCheckoutBeside(c))
}

// findCheckoutAround finds another checkout that contains the object. If checkouts are nested, the innermost one counts.
func (p *Records) findCheckoutAround(c *model.Creation) string {
	own := p.Options.Respell(p.Options.Jobs.Dir)
	for dir := p.Resolve(c.Name); len(dir) > 1 && dir != own; dir = path.Dir(dir) {
		if manifest := p.manifestsByDir()[dir]; manifest != "" {
			return manifest
		}
	}
	return ""
}

// findCheckoutBeside finds another checkout in which the record's resource, with a path such as
// ../cache/token, still declares the object or a path below it.
func (p *Records) findCheckoutBeside(c *model.Creation) string {
	resource := p.declared()[c.ID]
	if resource == nil {
		return ""
	}
	for _, manifest := range slices.Sorted(maps.Keys(p.Options.Jobs.Checkouts)) {
		relative, err := filepath.Rel(path.Dir(manifest), c.Name)
		here := path.Join(path.Dir(p.Options.Path), relative) // the same relative path in this job's checkout
		if err != nil || here == c.Name {
			continue
		}
		if slices.ContainsFunc(resource.Objects.Claims, func(claim model.Claim) bool {
			return disk.IsWithin(claim.Name, here)
		}) {
			return manifest
		}
	}
	return ""
}

// listManifestsByDir inverts Jobs.Checkouts. If symlinks give a manifest several paths, it takes the last in sort order.
func (p *Records) listManifestsByDir() map[string]string {
	manifests := map[string]string{}
	for manifest, dir := range p.Options.Jobs.Checkouts {
		dir = p.Options.Respell(dir)
		manifests[dir] = max(manifests[dir], manifest)
	}
	return manifests
}

// assignToCheckout marks a record as belonging to another checkout's manifest file, so that only a job in that
// checkout prunes the object. It uses Rival, which runs outside CI and earlier releases respect too.
func assignToCheckout(c *model.Creation, manifest string) *model.Creation {
	next := *c
	next.Rival = manifest
	return &next
}

// isOriginOfJob reports whether an origin stamp comes from a job of this run's CI project.
func (p *Records) isOriginOfJob(stamp string) bool {
	return slices.ContainsFunc(p.Options.Jobs.Origins, func(origin string) bool { return stampOrigin(origin) == stamp })
}
