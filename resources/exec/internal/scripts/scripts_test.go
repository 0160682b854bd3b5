package scripts_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/resources/exec/internal/scripts"
)

func TestListCandidates(t *testing.T) {
	inShell := func(text string) []string { return []string{"/usr/bin/env", "bash", "-euo", "pipefail", "-c", text} }
	for _, row := range []struct {
		argv []string
		want string
	}{
		{strings.Fields("./build.sh src/a.c"), "./build.sh"},
		{strings.Fields("cc -c src/a.c"), ""},
		{strings.Fields("env A=b timeout 5m scripts/x"), "scripts/x"},
		{strings.Fields("env"), ""},
		{strings.Fields("bash -o errexit build.sh -c"), "build.sh"},
		{strings.Fields("python3.12 -u gen.py in.txt"), "gen.py"},
		{strings.Fields(".venv/bin/python gen.py"), ".venv/bin/python gen.py"},
		{strings.Fields("python3 -m pytest test.py"), ""},
		{strings.Fields("perl -pi -e s/a/b/ file"), ""},
		{strings.Fields("sh -s name"), ""},
		{inShell(`A=b ./one && "./two" | node 'three.js'; x=$(./four)`), "./one ./two three.js ./four"},
		{inShell(`. ./one; source two arg; . "$X"; .`), "./one two"},
		{strings.Fields("awk -F : -f one -ftwo data"), "one two"},
		{strings.Fields("sed -nf one --file=two --file three data"), "one two three"},
		{inShell(`sed -i.conf s/f/g/ data; awk -f "$X" data; sed -f - data; awk -f`), ""},
		{inShell(`sh -c ./inner`), "./inner"},
		{inShell(`"$DIR/one"; $DIR/two; sh "$X" file`), ""},
		{inShell("./one; cd sub; ./two"), "./one"},
		{inShell("cat <<E\n./data\nE"), ""},
		{inShell("./one '"), ""},
	} {
		if got := strings.Join(scripts.ListCandidates(row.argv, true), " "); got != row.want {
			t.Errorf("%q: got %q, want %q", row.argv, got, row.want)
		}
	}
}

func TestOnlyTextFilesHaveAHash(t *testing.T) {
	var hashes scripts.Hashes
	dir := t.TempDir()
	hash := func(content string) string {
		path := filepath.Join(dir, "file")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return hashes.Of(path)
	}
	if first, second := hash("true\n"), hash("false\n"); first == "" || first == second {
		t.Errorf("two scripts have the hashes %q and %q", first, second)
	}
	if got := hash("\x7fELF\x00") + hash(strings.Repeat("x", 2<<20)) + hashes.Of(dir); got != "" {
		t.Errorf("a binary, a large file or a directory has the hash %q", got)
	}
}
