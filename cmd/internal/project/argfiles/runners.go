package argfiles

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
)

// runnerFiles describes the files of other task runners. Each has the names that its tool searches for, and the page of
// the manual that converts it.
var runnerFiles = []struct {
	kind, topic string
	names       []string
}{
	{"Makefile", "tasks", []string{"GNUmakefile", "Makefile", "makefile"}},
	{"justfile", "tasks", []string{"justfile", "Justfile", ".justfile"}},
	{"Taskfile", "migrating", []string{
		"Taskfile.yml", "Taskfile.yaml", "taskfile.yml", "taskfile.yaml",
		"Taskfile.dist.yml", "Taskfile.dist.yaml", "taskfile.dist.yml", "taskfile.dist.yaml",
	}},
}

func listRunnerFiles() (names []string) {
	for _, file := range runnerFiles {
		names = append(names, file.names...)
	}
	return names
}

// AdviseOnRunnerFile returns the error text for a file of another task runner, which it recognises by name. For any other
// path it returns the zero Advice.
func AdviseOnRunnerFile(path string) model.Advice {
	for _, file := range runnerFiles {
		if slices.Contains(file.names, filepath.Base(path)) {
			return model.Advice{
				Message:    "this looks like a " + file.kind + ", not a manifest",
				Suggestion: "to convert it, see settle help " + file.topic,
			}
		}
	}
	return model.Advice{}
}

// FindRunnerFile returns the name of the working directory's "Makefile", "justfile" or "Taskfile", in any spelling that
// its tool accepts. It returns "" if there is no file of that kind.
func FindRunnerFile(kind string) string {
	for _, file := range runnerFiles {
		if file.kind != kind {
			continue
		}
		for _, name := range file.names {
			if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
				return name
			}
		}
	}
	return ""
}
