package checkout

import (
	"net/url"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/ci"
	"github.com/settle-cm/settle/providers/files"
)

// Job locates a manifest in a job of a CI service with a ci.Location. The zero value means that there is no such job.
type Job struct {
	Project string // the URL of the CI project, such as https://github.com/acme/site
	File    string // the path of the manifest inside the checkout
	Dir     string // the checkout, without symlinks
}

// FindJob reads the CI job from the environment. It returns the zero Job if a variable is
// missing, or if the manifest file is outside the job's checkout.
func FindJob(getenv func(string) string, manifest string) Job {
	names := ci.Detect(getenv).Location
	server, project := strings.TrimSuffix(getenv(names.Server), "/"), getenv(names.Project)
	if server == "" || project == "" {
		return Job{}
	}
	if u, err := url.Parse(server); err == nil && u.User != nil { // the state must not get the token in a repository's URL
		u.User = nil
		server = u.String()
	}
	return locateManifest(server+"/"+project, getenv(names.Dir), manifest)
}

func locateManifest(project, dir, manifest string) Job {
	if manifest == "" || !filepath.IsAbs(dir) {
		return Job{}
	}
	manifest, err := filepath.Abs(manifest)
	if err != nil {
		return Job{}
	}
	dir = files.Real(dir)
	inside, err := filepath.Rel(dir, files.Real(filepath.Dir(manifest)))
	if err != nil || !filepath.IsLocal(inside) {
		return Job{}
	}
	return Job{Project: project, File: filepath.Join(inside, filepath.Base(manifest)), Dir: dir}
}
