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
		"edition 3 orders": {
			"edition: 3\nresources:\n" + job + "  - group: [web: {}]\n  - package: [tool: {}]\n  - file: [/d: {ensure: directory}]\n",
			"job#j file#/d group#web package#tool; group#web; package#tool; file#/d",
		},
		"edition 2 keeps the written order": {
			"edition: 2\nresources:\n  - group: [web: {}]\n" + job + "  - package: [tool: {}]\n",
			"group#web; job#j group#web; package#tool",
		},
		"an absent object goes last": {
			"edition: 3\nresources:\n  - group: [web: {ensure: absent}]\n" + job,
			"group#web job#j; job#j",
		},
		"a cycle costs no other edge": {
			"edition: 3\nresources:\n" + job + "  - file: [/d/data: {content: x}, /d: {ensure: directory, require: job#j}]\n",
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
