package payload

import (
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

func TestEachIgnoreFileCountsWithoutGit(t *testing.T) {
	project := files{"settle.yaml": writes("a"), "tools/.gitignore": "*.env\n", "tools/a.env": "", "tools/b/c.env": "", "toolset/a.env": ""}
	const want = "tools/.gitignore toolset/a.env"
	if got := listFiles(prepareHost(t, openValid(t, project), 0).Request); got != want {
		t.Errorf("the host gets %s, want %s", got, want)
	}
}

func TestFilesThatASubmoduleIgnoresAreWithheld(t *testing.T) {
	outside := files{
		"settle.yaml": "include: ../common/a.yaml\n", "../common/a.yaml": writes("a"),
		"../common/vendor/.gitignore": "*.env", "../common/vendor/a.env": "", "../common/vendor/b": "",
	}
	names := func(manifest string) files {
		return files{"settle.yaml": manifest, "tools/dist/a": "", "tools/dist/b": ""}
	}
	for _, c := range []struct {
		name           string
		project        files
		sent, withheld string
	}{
		{"a file", files{"tools/a.env": ""}, "tools/run", "tools/a.env"},
		{"a directory", files{"tools/dist/b/c": ""}, "tools/run", "tools/dist"},
		{"the rules of an inner submodule", files{"tools/a.log": "", "tools/inner/a.log": ""}, "tools/a.log", "tools/inner/a.log"},
		{"the rules of an outer submodule", files{"tools/a.env": "", "tools/inner/a.env": ""}, "tools/inner/a.env", "tools/a.env"},
		{"a file that the manifest names", names(declares("file", "/a: {source: tools/dist/a}")), "tools/dist/a", "tools/dist/b"},
		{"the submodule under inputs", names(declares("exec", "a: {command: ./run, inputs: [tools]}")), "tools/run", "tools/dist"},
		{"! in .settleignore", files{".settleignore": "!tools/dist", "tools/dist/a": "", "tools/a.env": ""}, "tools/dist/a", "tools/a.env"},
		{"beside an included file outside of the project", outside, "vendor/b", "vendor/a.env"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := listFiles(prepareHost(t, openWithSubmodules(t, c.project), 0).Request)
			if !strings.Contains(got, c.sent) || strings.Contains(got, c.withheld) {
				t.Errorf("the host gets %s, want %s and not %s", got, c.sent, c.withheld)
			}
		})
	}
}
