package payload

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// openWithSubmodules opens a project in which tools and tools/inner are checkouts of their own.
func openWithSubmodules(t *testing.T, more files) *Payload {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	project := files{"settle.yaml": writes("a"), "tools/.gitignore": "*.env\n*.tmp*\ndist\n", "tools/run": "", "tools/inner/.gitignore": "*.log\n"}
	maps.Copy(project, more)
	programs := os.Getenv("PATH")
	return openValid(t, project, func(t *testing.T, _ *Options) {
		t.Helper()
		t.Setenv("PATH", programs) // the other tests run without git
		const script = `unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE
for dir in tools/inner tools . ../common/vendor; do
	[ -d $dir ] || continue
	git -C $dir init -q; git -C $dir add .; git -C $dir -c user.name=a -c user.email=a@example.org commit -qm a
done`
		if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	})
}

// listIgnored returns the names in the note on the files that a submodule ignores.
func listIgnored(t *testing.T, p *Payload, listsAll bool) (names string) {
	t.Helper()
	for _, note := range p.NoteIgnoredBySubmodules(t.Context(), listsAll) {
		_, names, _ = strings.Cut(note.Message, ": ")
	}
	return names
}

func TestANoteNamesTheSentFilesThatASubmoduleIgnores(t *testing.T) {
	outside := files{"settle.yaml": "include: ../common/a.yaml\n", "../common/a.yaml": writes("a"), "../common/vendor/.gitignore": "*.env", "../common/vendor/a.env": ""}
	for _, c := range []struct {
		name    string
		project files
		want    string
	}{
		{"none", nil, ""},
		{"a file", files{"tools/a.env": ""}, "tools/a.env"},
		{"each submodule has its own rules", files{"tools/a.log": "", "tools/inner/a.log": "", "tools/inner/a.env": ""}, "tools/inner/a.log"},
		{"a directory stands for its files", files{"tools/dist/a": "", "tools/dist/b/c": ""}, "tools/dist"},
		{"not a file that stays behind", files{"tools/dist/a.key": privateKey}, ""},
		{"not a file that the manifest names", files{"settle.yaml": declares("file", "/a: {source: tools/dist/a}"), "tools/dist/a": "", "tools/dist/b": ""}, "tools/dist/b"},
		{"not in a directory that it names", files{"settle.yaml": declares("exec", "a: {command: ./run, inputs: [tools]}"), "tools/a.env": ""}, ""},
		{"not what ! keeps", files{".settleignore": "!tools/dist", "tools/dist/a": "", "tools/a.env": ""}, "tools/a.env"},
		{"! before the submodule keeps nothing in it", files{".settleignore": "!tools", "tools/a.env": ""}, "tools/a.env"},
		{"beside an included file outside of the project", outside, "../common/vendor/a.env"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := listIgnored(t, openWithSubmodules(t, c.project), false); got != c.want {
				t.Errorf("the note names %q, want %q", got, c.want)
			}
		})
	}
}

func TestTheNamesOfThatNoteWorkInTheIgnoreFile(t *testing.T) {
	project := files{"tools/[a].env": "", "tools/{a,b}.env": "", `tools/a\b.env`: "", "tools/a.tmp ": "", "tools/dist/a": ""}
	for n := range 20 {
		project[fmt.Sprintf("tools/inner/%d.log", n)] = ""
	}
	p := openWithSubmodules(t, project)
	if sent := listFiles(prepareHost(t, p, 0).Request); !strings.Contains(sent, "tools/dist/a") {
		t.Errorf("the host gets only %s", sent)
	}
	if short := listIgnored(t, p, false); !strings.HasSuffix(short, "and 15 others (-v lists all)") {
		t.Errorf("the note names %s", short)
	}
	project[".settleignore"] = strings.ReplaceAll(listIgnored(t, p, true), ", ", "\n")
	p = openWithSubmodules(t, project)
	if sent := listFiles(prepareHost(t, p, 0).Request); sent != ".settleignore tools/.gitignore tools/inner/.gitignore tools/run" {
		t.Errorf("the host gets %s", sent)
	}
	if names := listIgnored(t, p, true); names != "" {
		t.Errorf("the note still names %s", names)
	}
}
