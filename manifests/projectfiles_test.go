package manifests_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
)

func TestWhereAFileOfTheProjectIs(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"types/ship/type.yaml":  "vars: {file: {type: file}}\nprogram: run.sh",
		"types/ship/run.sh":     "",
		"types/role/type.yaml":  "vars: {code: {type: string}}\nresources: [ship: [x: {file: '${var.code}'}]]",
		"types/copy/type.yaml":  "vars: {file: {type: file}}\nresources: [file: [/a: {source: '${var.file}'}, /b: {source: own}]]",
		"types/named/type.yaml": "vars: {name: {type: file}}\nresources: []",
		"web/role.yaml":         "resources: [role: [x: {code: dist/web}]]",
		"web/ship.yaml":         "resources: [ship: [x: {file: dist/web}]]",
	}
	for _, tt := range []struct{ name, text, want string }{
		{"beside the manifest", "resources: [ship: [x: {file: dist/web}]]", "/srv/dist/web"},
		{"above the manifest", "resources: [ship: [x: {file: ../dist/web}]]", "/dist/web"},
		{"an absolute path", "resources: [ship: [x: {file: /opt//web}]]", "/opt/web"},
		{"the type has a file of that name", "resources: [ship: [x: {file: run.sh}]]", "/srv/run.sh"},
		{"a role passes it on", "resources: [role: [x: {code: dist/web}]]", "/srv/dist/web"},
		{"an included file declares the role", "include: [web/role.yaml]", "/srv/web/dist/web"},
		{"the second declaration gives it", "include: [web/ship.yaml]\nresources: [ship: [x: {}]]", "/srv/web/dist/web"},
		{"a role uses it as a source", "resources: [copy: [x: {file: dist/web}]]", "/srv/dist/web /srv/types/copy/own"},
		{"no value", "resources: [ship: [x: {}]]", ""},
		{"an empty value", "resources: [ship: [x: {file: ''}]]", ""},
		{"an absent object", "resources: [ship: [x: {file: dist/web, ensure: absent}]]", ""},
		{"a path for a shell", "resources: [ship: [x: {file: ~/web}]]", "~ is not expanded here"},
		{"the name", "resources: [named: [x: {}]]", "name cannot have type: file"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			m, problems, _ := manifests.Load(project(tt.text, files, nil))
			var got []string
			for _, p := range problems {
				got = append(got, p.Message)
			}
			for i := 0; len(problems) == 0 && i < len(m.Resources); i++ {
				got = append(got, m.Resources[i].Spec.About().Files.Sources...)
			}
			if text := strings.Join(got, " "); text != tt.want {
				t.Errorf("got %q, want %q", text, tt.want)
			}
		})
	}
}
