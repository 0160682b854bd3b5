// Package ci recognises CI services by their environment variables. cmd/settle, report/publish and checkout call it. Start
// reading at the table services.
package ci

import (
	"cmp"
	"slices"
	"strings"
)

// Service describes what settle has to do differently on a CI service. The zero value stands for a machine outside CI.
type Service struct {
	IsJob  bool   // settle runs in a job, so nobody watches a terminal, and the state may be lost
	Format string // the value of --ci that selects the output for this service, if there is one

	// SignalsChildrenFirst is set if the service cancels a job by sending TERM to commands before settle.
	SignalsChildrenFirst bool
	// CommandPrefixes begin the logging commands that settle has to escape, because it cannot turn them off.
	CommandPrefixes []string
	Location        Location
}

// Location has the names of the variables that identify the server, the project, and the directory of the checkout.
type Location struct{ Server, Project, Dir string }

// services has a row for each variable that identifies a service. An empty value matches every value that IsOn accepts.
var services = []struct {
	variable, value string
	Service
}{
	{"GITHUB_ACTIONS", "true", Service{
		IsJob: true, Format: "github", Location: Location{"GITHUB_SERVER_URL", "GITHUB_REPOSITORY", "GITHUB_WORKSPACE"},
	}},
	{"GITLAB_CI", "true", Service{
		IsJob: true, Format: "gitlab", Location: Location{"CI_SERVER_URL", "CI_PROJECT_PATH", "CI_PROJECT_DIR"},
		SignalsChildrenFirst: true,
	}},
	{"BUILDKITE", "true", Service{
		IsJob: true, Location: Location{"BUILDKITE_REPO", "BUILDKITE_PIPELINE_SLUG", "BUILDKITE_BUILD_CHECKOUT_PATH"},
	}},
	{"TF_BUILD", "", Service{IsJob: true, CommandPrefixes: []string{"##vso[", "##["}}}, // Azure Pipelines
	{"TEAMCITY_VERSION", "", Service{IsJob: true, CommandPrefixes: []string{"##teamcity["}}},

	// A job lacks JENKINS_URL if the server has no configured URL. Users also set these two outside jobs, for Jenkins' tools.
	{"JENKINS_URL", "", Service{SignalsChildrenFirst: true, Location: Location{"JENKINS_URL", "JOB_NAME", "WORKSPACE"}}},
	{"JENKINS_HOME", "", Service{SignalsChildrenFirst: true, Location: Location{"JENKINS_HOME", "JOB_NAME", "WORKSPACE"}}},

	{"CI", "", Service{IsJob: true}}, // Bitbucket, CircleCI, Jenkins, Woodpecker and most others
}

// IsOn reports whether value turns on a variable such as CI. Scripts write CI=false or CI=0 to turn off a tool's CI mode.
func IsOn(value string) bool {
	return value != "" && value != "0" && !strings.EqualFold(value, "false")
}

// Detect returns the service of an environment. It combines all matching rows, and the first Format and Location win.
func Detect(getenv func(string) string) (s Service) {
	for _, row := range services {
		if value := getenv(row.variable); !IsOn(value) || value != cmp.Or(row.value, value) {
			continue
		}
		s = Service{
			IsJob:                s.IsJob || row.IsJob,
			Format:               cmp.Or(s.Format, row.Format),
			SignalsChildrenFirst: s.SignalsChildrenFirst || row.SignalsChildrenFirst,
			CommandPrefixes:      slices.Concat(s.CommandPrefixes, row.CommandPrefixes),
			Location:             cmp.Or(s.Location, row.Location),
		}
	}
	return s
}
