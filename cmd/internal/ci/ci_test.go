package ci_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/ci"
)

func TestDetect(t *testing.T) {
	type environment = map[string]string
	type traits struct {
		isJob, waits, escapes bool
		format                string
	}
	for _, c := range []struct {
		name string
		env  environment
		want traits
	}{
		{"a laptop", environment{"GITHUB_ACTIONS": "false"}, traits{}},
		{"a laptop with Jenkins' CLI", environment{"JENKINS_URL": "https://ci.example.org/"}, traits{waits: true}},
		{"CI=false", environment{"CI": "false"}, traits{}},
		{"CI=False", environment{"CI": "False"}, traits{}},
		{"CI=0", environment{"CI": "0"}, traits{}},
		{"CI=false on GitHub", environment{"CI": "false", "GITHUB_ACTIONS": "true"}, traits{isJob: true, format: "github"}},
		{"GitHub", environment{"CI": "true", "GITHUB_ACTIONS": "true"}, traits{isJob: true, format: "github"}},
		{"GitLab", environment{"CI": "true", "GITLAB_CI": "true"}, traits{isJob: true, waits: true, format: "gitlab"}},
		{"Azure Pipelines", environment{"TF_BUILD": "True"}, traits{isJob: true, escapes: true}},
		{"TeamCity", environment{"TEAMCITY_VERSION": "2025.11"}, traits{isJob: true, escapes: true}},
		{"Jenkins without a URL", environment{"CI": "true", "JENKINS_HOME": "/var/lib/jenkins"}, traits{isJob: true, waits: true}},
		{"Bitbucket, Buildkite and CircleCI", environment{"CI": "true"}, traits{isJob: true}},
		{"Woodpecker", environment{"CI": "woodpecker"}, traits{isJob: true}},
	} {
		s := ci.Detect(func(name string) string { return c.env[name] })
		if got := (traits{s.IsJob, s.SignalsChildrenFirst, len(s.CommandPrefixes) > 0, s.Format}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
