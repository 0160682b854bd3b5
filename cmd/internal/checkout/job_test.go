package checkout

import (
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/settle-cm/settle/providers/files"
)

func TestFindJob(t *testing.T) {
	top := files.Real(t.TempDir())
	dir, link := filepath.Join(top, "site"), filepath.Join(top, "link")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(dir, link); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)

	type environment = map[string]string
	github := environment{"GITHUB_ACTIONS": "true", "GITHUB_SERVER_URL": "https://github.com", "GITHUB_REPOSITORY": "acme/site", "GITHUB_WORKSPACE": dir}
	gitlab := environment{"GITLAB_CI": "true", "CI_SERVER_URL": "https://git.example.org/", "CI_PROJECT_PATH": "acme/site", "CI_PROJECT_DIR": dir}
	jenkins := environment{"JENKINS_HOME": "/jenkins", "JOB_NAME": "site", "WORKSPACE": dir}
	with := func(base environment, name, value string) environment {
		changed := maps.Clone(base)
		changed[name] = value
		return changed
	}
	manifest := dir + "/deploy/settle.yaml"
	found := Job{Project: "https://github.com/acme/site", File: "deploy/settle.yaml", Dir: dir}
	for _, c := range []struct {
		name     string
		env      environment
		manifest string
		want     Job
	}{
		{"GitHub", github, manifest, found},
		{"GitLab", gitlab, manifest, Job{Project: "https://git.example.org/acme/site", File: found.File, Dir: dir}},
		{"Buildkite, with a token in the repository's URL", environment{
			"BUILDKITE": "true", "BUILDKITE_REPO": "https://ci:token@git.example.org/site.git",
			"BUILDKITE_PIPELINE_SLUG": "deploy", "BUILDKITE_BUILD_CHECKOUT_PATH": dir,
		}, manifest, Job{Project: "https://git.example.org/site.git/deploy", File: found.File, Dir: dir}},
		{"Jenkins", with(jenkins, "JENKINS_URL", "https://ci.example.org/"), manifest, Job{Project: "https://ci.example.org/site", File: found.File, Dir: dir}},
		{"Jenkins without a URL", jenkins, manifest, Job{Project: "/jenkins/site", File: found.File, Dir: dir}},
		{"a relative path", github, "deploy/settle.yaml", found},
		{"the manifest is reached through a symlink", github, link + "/deploy/settle.yaml", found},
		{"the workspace is a symlink", with(github, "GITHUB_WORKSPACE", link), manifest, found},
		{"outside CI", with(github, "GITHUB_ACTIONS", ""), manifest, Job{}},
		{"no server", with(github, "GITHUB_SERVER_URL", ""), manifest, Job{}},
		{"no project", with(gitlab, "CI_PROJECT_PATH", ""), manifest, Job{}},
		{"no checkout", with(gitlab, "CI_PROJECT_DIR", ""), manifest, Job{}},
		{"a manifest beside the checkout", github, dir + "-old/settle.yaml", Job{}},
		{"no manifest file", github, "", Job{}},
	} {
		if got := FindJob(func(name string) string { return c.env[name] }, c.manifest); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
