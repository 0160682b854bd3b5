package starter

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

const packageFile = "package.json"

// nodePackage has the keys of package.json that a starter needs.
type nodePackage struct {
	Scripts        map[string]any `json:"scripts"`
	PackageManager string         `json:"packageManager"`
}

// managers lists the package managers with their lock files.
var managers = []struct {
	program string
	locks   []string
}{
	{"pnpm", []string{"pnpm-lock.yaml"}},
	{"yarn", []string{"yarn.lock"}},
	{"bun", []string{"bun.lock", "bun.lockb"}},
	{"npm", []string{"package-lock.json"}},
}

// lifecycleScripts are run by the package manager itself, during an installation or a release.
var lifecycleScripts = strings.Fields(`preinstall install postinstall prepare prepack postpack dependencies
	prepublish prepublishOnly publish postpublish preversion version postversion`)

// plainScript matches the names of scripts that need no quotes in a shell text, and are valid names of tasks.
var plainScript = model.Pattern(`^[A-Za-z]([\w:.-]{0,62}\w)?$`)

// listPackageTasks returns a task that installs the dependencies of package.json, and a task for each script. The notes
// say what is left out. If a name is taken by one of the other tasks, it gets the package manager as a prefix.
func listPackageTasks(others []task) (tasks []task, notes []string) {
	p, err := readPackage()
	if err != nil {
		notes = append(notes, "settle init could not read the scripts of "+packageFile+".")
	}
	manager := p.chooseManager()
	separator := ""
	if manager == "npm" { // npm would read the flags among the words itself
		separator = " --"
	}
	tasks = []task{{"install", "Install the dependencies of " + packageFile, manager + " install"}}
	isTaken := func(name string) bool {
		return name == "defaults" || slices.ContainsFunc(slices.Concat(others, tasks), func(t task) bool { return t.name == name })
	}
	omitted := 0
	for _, script := range p.listScripts() {
		if !plainScript().MatchString(script) {
			omitted++
			continue
		}
		name := script
		for isTaken(name) {
			name = manager + "-" + name
		}
		tasks = append(tasks, task{name: name, body: fmt.Sprintf(`%s run %s%s "$@"`, manager, script, separator)})
	}
	if omitted > 0 {
		notes = append(notes, fmt.Sprintf("Scripts of %s that have no task, because of their names: %d.", packageFile, omitted))
	}
	return tasks, notes
}

func readPackage() (nodePackage, error) {
	var p nodePackage
	text, err := bounded.ReadFile(packageFile, bounded.Text)
	if err != nil {
		return p, err
	}
	err = json.Unmarshal([]byte(model.DecodeText(string(text))), &p) // npm accepts a byte order mark
	return p, err
}

// chooseManager returns the program that `packageManager` names, or else the program whose lock file exists, or else npm.
func (p nodePackage) chooseManager() string {
	named, _, _ := strings.Cut(p.PackageManager, "@")
	for _, m := range managers {
		if m.program == named {
			return named
		}
	}
	for _, m := range managers {
		if slices.ContainsFunc(m.locks, isFile) {
			return m.program
		}
	}
	return "npm"
}

// listScripts returns the sorted names of the scripts that a person calls.
func (p nodePackage) listScripts() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.Scripts)), func(name string) bool {
		_, isCommand := p.Scripts[name].(string)
		return !isCommand || strings.HasPrefix(name, "//") || p.isHook(name) // "//" begins a comment by convention
	})
}

// isHook reports whether the package manager runs a script on its own, such as pretest before test.
func (p nodePackage) isHook(name string) bool {
	for _, prefix := range []string{"pre", "post"} {
		if main, ok := strings.CutPrefix(name, prefix); ok && p.Scripts[main] != nil {
			return true
		}
	}
	return slices.Contains(lifecycleScripts, name)
}
