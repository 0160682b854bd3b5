package identity

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/checkout"
)

// maxOrigins limits Pipeline.Origins, because a host cannot detect which directories on a CI runner still exist.
const maxOrigins = 32

// Pipeline records the paths at which the jobs of one CI project checked out a manifest. The runner chooses the path, so
// all recorded paths count as the same manifest.
type Pipeline struct {
	Project string `json:"project"` // the URL of the CI project
	File    string `json:"file"`    // the path of the manifest inside the checkout

	// Checkouts maps each manifest file that a job has applied on this machine to the directory of its checkout.
	Checkouts map[string]string `json:"checkouts,omitempty"`
	// Origins are the digests of the directories from which jobs have applied over ssh, oldest first.
	Origins []string `json:"origins,omitempty"`
}

// FindPipeline returns the record of earlier CI jobs with the same project and manifest file as job. It is empty outside
// CI, or if the last job had a different project or file.
func (v *Visit) FindPipeline(job checkout.Job) Pipeline {
	if v.Pipeline == nil || job.Project == "" {
		return Pipeline{}
	}
	if v.Pipeline.Project != job.Project || v.Pipeline.File != job.File {
		return Pipeline{}
	}
	return *v.Pipeline
}

// HasManifest reports whether a job has applied the manifest file at an absolute path.
func (p Pipeline) HasManifest(path string) bool { return p.Checkouts[path] != "" }

// rememberJob records the checkout of a CI job: in Visit, which the state stores, and in Pipeline, which pruning reads.
// A run outside CI changes neither.
func (a *Admission) rememberJob(r *Run) {
	if r.Job.Project == "" || r.Manifest.Path == "" {
		return
	}
	earlier := r.Visit.FindPipeline(r.Job)
	next := Pipeline{Project: r.Job.Project, File: r.Job.File, Checkouts: earlier.Checkouts, Origins: earlier.Origins}
	if r.Host.IsOverSSH {
		next.Origins = addOrigin(earlier.Origins, r.Host.Origin)
	} else {
		next.Checkouts = r.listCheckouts(earlier)
	}
	a.Pipeline = next
	a.Visit.Pipeline = &next
}

// listCheckouts returns earlier.Checkouts plus this run's checkout, minus the checkouts that no longer exist.
func (r *Run) listCheckouts(earlier Pipeline) map[string]string {
	checkouts := map[string]string{}
	for manifest, dir := range earlier.Checkouts {
		if r.Exists(dir) {
			checkouts[manifest] = dir
		}
	}
	checkouts[r.Manifest.Path] = r.Job.Dir
	return checkouts
}

func addOrigin(origins []string, origin string) []string {
	if slices.Contains(origins, origin) {
		return origins
	}
	newest := origins[max(0, len(origins)+1-maxOrigins):]
	return append(slices.Clone(newest), origin)
}
