package starter

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// composeBeside returns the result of ComposeTasks in a directory with these files.
func composeBeside(t *testing.T, files map[string]string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return ComposeTasks()
}

// listEntries returns the lines under `tasks`, without comments.
func listEntries(manifest string) (entries []string) {
	for line := range strings.Lines(manifest) {
		if strings.HasPrefix(line, "  ") && !strings.HasPrefix(line, "  #") {
			entries = append(entries, strings.TrimSpace(line))
		}
	}
	return entries
}

const (
	oneScript  = `{"scripts": {"dev": "vite"}}`
	npmInstall = "install: npm install"
	npmDev     = `dev: npm run dev -- "$@"`
)

var projects = map[string]struct {
	files map[string]string
	want  []string
	note  string
}{
	"justfile": {map[string]string{".justfile": ""}, []string{`just: just "$@"`}, "from .justfile to this file, see settle help tasks"},
	"Taskfile": {map[string]string{"Taskfile.dist.yaml": ""}, []string{`task: task "$@"`}, "see settle help migrating"},
	"two Makefiles": {
		map[string]string{"GNUmakefile": "", "Makefile": ""}, []string{`make: make "$@"`}, "a target of GNUmakefile",
	},
	"npm":  {map[string]string{"package.json": "\ufeff" + oneScript}, []string{npmInstall, npmDev}, ""},
	"pnpm": {map[string]string{"package.json": oneScript, "pnpm-lock.yaml": ""}, []string{"install: pnpm install", `dev: pnpm run dev "$@"`}, ""},
	"bun":  {map[string]string{"package.json": "{}", "bun.lock": ""}, []string{"install: bun install"}, ""},
	"packageManager wins over a lock file": {
		map[string]string{"package.json": `{"packageManager": "yarn@4.9.1"}`, "pnpm-lock.yaml": ""}, []string{"install: yarn install"}, "",
	},
	"an unknown packageManager": {map[string]string{"package.json": `{"packageManager": "other; true@1"}`}, []string{npmInstall}, ""},
	"invalid JSON":              {map[string]string{"package.json": "{"}, []string{npmInstall}, "could not read the scripts"},
	"hooks": {
		map[string]string{"package.json": `{"scripts": {"dev": "a", "predev": "a", "postdev": "a", "prepare": "a", "install": "a", "preview": "a"}}`},
		[]string{npmInstall, npmDev, `preview: npm run preview -- "$@"`},
		"",
	},
	"unusual names": {
		map[string]string{"package.json": `{"scripts": {"//": "a", "a b": "a", "$(a)": "a", "a:": "a", "a\n": "a", "b": 1, "null": "a", "defaults": "a"}}`},
		[]string{npmInstall, `npm-defaults: npm run defaults -- "$@"`, `"null": npm run null -- "$@"`},
		"because of their names: 4.",
	},
	"taken names": {
		map[string]string{"Makefile": "", "package.json": `{"scripts": {"make": "a", "npm-make": "a"}}`},
		[]string{`make: make "$@"`, npmInstall, `npm-make: npm run make -- "$@"`, `npm-npm-make: npm run npm-make -- "$@"`},
		"",
	},
}

func TestTheTasksOfAProject(t *testing.T) {
	for name, p := range projects {
		t.Run(name, func(t *testing.T) {
			manifest := composeBeside(t, p.files)
			if diff := cmp.Diff(p.want, listEntries(manifest)); diff != "" {
				t.Error(diff)
			}
			if !strings.Contains(manifest, p.note) {
				t.Errorf("the manifest lacks %q:\n%s", p.note, manifest)
			}
		})
	}
}

func TestTheTasksFitTheSchema(t *testing.T) {
	wantValid(t, []byte(composeBeside(t, map[string]string{"go.mod": "", "justfile": "", "package.json": oneScript})))
}

func TestADirectoryIsNoFileOfAProject(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"go.mod", "package.json", "Makefile"} {
		if err := os.Mkdir(name, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if manifest := ComposeTasks(); manifest != "" {
		t.Errorf("the starter has tasks:\n%s", manifest)
	}
}
