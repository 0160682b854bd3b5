package playbook

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestIncludeOfARoleFindsTheFilesThatAnsibleFinds(t *testing.T) {
	const (
		tasks    = "top/roles/web/tasks/main.yml"
		handlers = "top/roles/web/handlers/main.yml"
		computed = `include_tasks: "x-{{ kind }}.yml"`
	)
	for _, c := range []struct{ name, in, include, files, want string }{
		{"tasks of the play", tasks, "include_tasks: x.yml", "top/plays/tasks/x.yml top/plays/x.yml", "top/plays/tasks/x.yml"},
		{"an import", tasks, "import_tasks: x.yml", "top/plays/tasks/x.yml", "top/plays/tasks/x.yml"},
		{"beside the play", tasks, "include_tasks: x.yml", "top/plays/x.yml top/x.yml", "top/plays/x.yml"},
		{"the role comes first", tasks, "include_tasks: x.yml", "top/plays/tasks/x.yml tasks/x.yml top/roles/web/tasks/x.yml", "top/roles/web/tasks/x.yml"},
		{"then the working directory", tasks, "include_tasks: x.yml", "top/plays/tasks/x.yml tasks/x.yml", "tasks/x.yml"},
		{"a handler", handlers, "include_tasks: x.yml", "top/plays/tasks/x.yml top/plays/handlers/x.yml", "top/plays/handlers/x.yml"},
		{"a computed name", tasks, computed, "top/plays/tasks/x-a.yml top/plays/tasks/x-b.yml", "top/plays/tasks/x-a.yml top/plays/tasks/x-b.yml"},
		{"a computed name that the role has", tasks, computed, "top/roles/web/tasks/x-a.yml top/plays/tasks/x-b.yml", "top/roles/web/tasks/x-a.yml"},
		{"a computed name is no playbook", tasks, computed, "top/plays/x-a.yml", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			site := map[string]string{"top/site.yml": "- import_playbook: plays/web.yml", "top/plays/web.yml": "- {hosts: all, roles: [web]}", c.in: "- " + c.include}
			for path := range strings.FieldsSeq(c.files) {
				site[path] = "- command: make"
			}
			for path, text := range site {
				if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			s, err := Read("top/site.yml", nil)
			if err != nil {
				t.Fatal(err)
			}
			var found []string
			for _, task := range append(s.Units[1].Tasks, s.Units[1].Handlers...) {
				if task.Module == "command" {
					found = append(found, task.Pos.File)
				}
			}
			if got := strings.Join(found, " "); got != c.want {
				t.Errorf("included %q, want %q", got, c.want)
			}
		})
	}
}
