package starter

import (
	"fmt"
	"os"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
)

// tasksHead begins a starter with tasks. The starter has no `name`, so that each checkout of the project has its own state.
const tasksHead = `# yaml-language-server: $schema=./` + SchemaFile + `

# The commands of this project.
#   settle task                  lists them
#   settle task NAME             runs a task
#   settle task NAME -- WORDS    passes words to its "$@"
#   settle help tasks            explains dependencies, variables and scripts

tasks:
`

// tasksTail ends a starter with tasks. It is only an example, because the inputs of a real task cannot be guessed.
const tasksTail = `
  # A task with inputs runs only if those files have changed, or its output is missing:
  # pack:
  #   command: tar -czf src.tar.gz src
  #   inputs: src
  #   generates: src.tar.gz
`

// task is an entry under `tasks`. body is YAML. description becomes the comment above the entry, which `settle task` lists.
type task struct{ name, description, body string }

var goTasks = []task{
	{"build", "Compile all packages", "go build ./..."},
	{"test", "Run the tests; words after -- replace ./...", `{command: go test "$@", arguments: ./...}`},
	{"lint", "Report suspicious code", "go vet ./..."},
	{"fmt", "Format the Go files", "go fmt ./..."},
	{"check", "Lint and test", "{require: [lint, test]}"},
}

// runners lists the task runners whose files settle recognises. page is the page of the manual that converts such a file.
var runners = []struct{ kind, program, entry, page string }{
	{"justfile", "just", "recipe", "tasks"},
	{"Taskfile", "task", "task", "migrating"},
	{"Makefile", "make", "target", "tasks"},
}

// ComposeTasks returns a manifest with tasks for the project in the working directory. It returns "" if the directory has
// no go.mod, package.json, justfile, Taskfile or Makefile. A runner's file is not converted: one task calls that runner.
func ComposeTasks() string {
	var tasks []task
	var notes []string
	if isFile("go.mod") {
		tasks = append(tasks, goTasks...)
	}
	for _, r := range runners {
		if file := argfiles.FindRunnerFile(r.kind); file != "" {
			description := fmt.Sprintf("Run a %s of %s, as in settle task %s -- NAME", r.entry, file, r.program)
			tasks = append(tasks, task{r.program, description, r.program + ` "$@"`})
			notes = append(notes, fmt.Sprintf("To move a %s from %s to this file, see settle help %s.", r.entry, file, r.page))
		}
	}
	if isFile(packageFile) {
		scripts, scriptNotes := listPackageTasks(tasks)
		tasks = append(tasks, scripts...)
		notes = append(notes, scriptNotes...)
	}
	if len(tasks) == 0 {
		return ""
	}
	return formatTasks(tasks, notes)
}

// formatTasks returns the manifest. The notes follow the last task, where they cannot become a task's description.
func formatTasks(tasks []task, notes []string) string {
	var b strings.Builder
	b.WriteString(tasksHead)
	for _, t := range tasks {
		if t.description != "" {
			fmt.Fprintf(&b, "  # %s\n", t.description)
		}
		fmt.Fprintf(&b, "  %s: %s\n", formatKey(t.name), t.body)
	}
	if len(notes) > 0 {
		b.WriteString("\n  # " + strings.Join(notes, "\n  # ") + "\n")
	}
	return b.String() + tasksTail
}

// formatKey quotes a name that YAML would not read as a string.
func formatKey(name string) string {
	switch strings.ToLower(name) {
	case "null", "true", "false":
		return `"` + name + `"`
	}
	return name
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}
