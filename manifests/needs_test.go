package manifests_test

import (
	"testing"

	"github.com/settle-cm/settle/manifests"
)

func TestNeedsOfAShippedType(t *testing.T) {
	t.Parallel()
	library := map[string]string{
		"job/type.yaml": "program: job.sh\nneeds: {users: ana, groups: web, paths: /d/data, programs: tool}",
		"job/job.sh":    "",
	}
	const job = "  - job: [j: {}]\n"
	for name, tt := range map[string]struct{ text, want string }{
		"needs order the resources": {
			"resources:\n" + job + "  - group: [web: {}]\n  - package: [tool: {}]\n  - file: [/d: {ensure: directory}]\n",
			"job#j file#/d group#web package#tool; group#web; package#tool; file#/d",
		},
		"an absent object goes last": {
			"resources:\n  - group: [web: {ensure: absent}]\n" + job,
			"group#web job#j; job#j",
		},
		"a cycle costs no other edge": {
			"resources:\n" + job + "  - file: [/d/data: {content: x}, /d: {ensure: directory, require: job#j}]\n",
			"job#j; file#/d/data file#/d; file#/d job#j",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, problems, _ := manifests.Load(project(tt.text, nil, library))
			if m == nil {
				t.Fatal(problems)
			}
			if got := describeEdges(m); got != tt.want {
				t.Errorf("got  %s\nwant %s", got, tt.want)
			}
		})
	}
}
