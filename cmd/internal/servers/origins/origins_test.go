package origins

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests/catalogue"
	diskfiles "github.com/settle-cm/settle/providers/files"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newProject returns a project in a new working directory, with roles of the catalogue.
func newProject(t *testing.T, roles ...string) *Project {
	t.Helper()
	t.Chdir(t.TempDir())
	p, err := Open(t.Context(), "", "0.9.0")
	must(t, err)
	_, err = p.Add(t.Context(), roles, "")
	must(t, err)
	return p
}

func wantUnedited(t *testing.T, count int) {
	t.Helper()
	p, err := Open(t.Context(), "", "")
	must(t, err)
	rows, err := p.List(t.Context())
	must(t, err)
	if table := string(FormatRows(rows)); strings.Count(table, string(Unedited)) != count || diskfiles.Exists(p.locate(staging)) {
		t.Errorf("want %d unedited types and no staging directory, got\n%s", count, table)
	}
}

func TestEachRoleOfTheCatalogueIsCopied(t *testing.T) {
	newProject(t, catalogue.ListNames()...)
	wantUnedited(t, len(catalogue.ListNames()))
}

// replaceJob makes the role job one that another version of settle has copied.
func replaceJob(t *testing.T, version string) {
	t.Helper()
	files := folder{definition: {data: []byte("resources: []\n"), mode: plainMode}}
	must(t, os.RemoveAll("types/job"))
	must(t, files.write("types/job"))
	must(t, os.WriteFile("types/"+fileName, formatOrigins(map[string]Origin{"job": {Source: Catalogue, Version: version, Checksum: files.sum()}}), plainMode))
}

func TestAnOlderSettleKeepsALaterCopy(t *testing.T) {
	for version, want := range map[string]bool{"0.10.0": true, "1.0.0-rc1": true, "1.0.0~rc1": true, "1.0.0+local": true, "0.9.0": false, "0.9.0-rc1": false, "0.8.12": false, "1.0": false, "dev": false} {
		p := newProject(t, "job")
		replaceJob(t, version)
		if _, err := p.Update(t.Context(), UpdateOptions{Force: true}); (err != nil) != want {
			t.Errorf("a copy of %s: want a refusal %v, got %v", version, want, err)
		}
	}
}

func TestVersionsAreComparedAsNumbers(t *testing.T) {
	ascending := []string{"0.1.0", "0.9.0", "0.9.9", "0.9.10", "0.10.0", "1.0.0"}
	for i, a := range ascending {
		for j, b := range ascending {
			if got := isLater(a, b); got != (i > j) {
				t.Errorf("isLater(%s, %s) is %t", a, b, got)
			}
		}
	}
}

func TestAKilledUpdateIsCompleted(t *testing.T) {
	renames := [][2]string{{"job", staging + "/old/job"}, {staging + "/new/job", "job"}}
	for done := range len(renames) + 1 {
		p := newProject(t, "job")
		must(t, os.CopyFS(p.locate(staging, "new", "job"), os.DirFS("types/job")))
		must(t, os.Mkdir(p.locate(staging, "old"), executableMode))
		replaceJob(t, "0.8.0")
		for _, pair := range renames[:done] {
			must(t, os.Rename(p.locate(pair[0]), p.locate(pair[1])))
		}
		_, err := p.Update(t.Context(), UpdateOptions{})
		must(t, err)
		wantUnedited(t, 1)
	}
}

func TestAKilledAddIsCompleted(t *testing.T) {
	p := newProject(t, "backup")
	must(t, os.RemoveAll("types/job"))
	must(t, os.Remove(p.locate(fileName)))
	_, err := p.Add(t.Context(), []string{"backup"}, "")
	must(t, err)
	wantUnedited(t, 2)
}

func TestTheChecksumNeverChanges(t *testing.T) {
	files := folder{"a": {[]byte("x\r\n"), 0o600}, "b/c": {[]byte("\x00\r\n"), 0o700}, "d": {[]byte("a"), fs.ModeSymlink}}
	if got := files.sum(); got != "sha256:a10d0a1ac2feb02b7cad2a1a770812fdcea2de0dc2c8c51d806f39e8e9e7c710" {
		t.Errorf("got %s, so the copies of all projects would count as edited", got)
	}
}

func TestLinksStayInTheirFolder(t *testing.T) {
	for target, want := range map[string]bool{"../type.yaml": true, "top/dir": true, "../..": false, "/etc": false, "top/..": false, "link": false} {
		files := folder{"dir/top": {[]byte(".."), fs.ModeSymlink}, "dir/link": {[]byte(target), fs.ModeSymlink}}
		if err := files.check(); (err == nil) != want {
			t.Errorf("a link to %s: got %v", target, err)
		}
	}
}

func TestCredentialsLeaveASource(t *testing.T) {
	for source, want := range map[string]string{ // "" for a refusal
		"https://ana:token@host/r.git": "https://host/r.git",
		"https://token@host/r":         "https://host/r",
		"https://a@b:token@host/r":     "https://host/r",
		"ssh://git:token@host:22/r":    "ssh://git@host:22/r",
		"git@host:r.git":               "git@host:r.git",
		"https://ana:token/x@host/r":   "",
		"https://token/x@host/r":       "",
		"https://host/r?key=token123":  "",
		"ana:token@host/r":             "",
		"--option=host:r":              "",
	} {
		got, err := removeCredentials(source)
		if got != want || err != nil && strings.Contains(err.Error(), "host") {
			t.Errorf("%s: got %q and %v, want %q", source, got, err, want)
		}
	}
}

func TestTheFileOfOrigins(t *testing.T) {
	want := map[string]Origin{"null": {Source: `../a "b", #é`, Path: ".", Ref: "1.10", Commit: "1e3", Checksum: folder{}.sum()}}
	text := string(formatOrigins(want))
	for _, c := range []struct{ text, problem string }{
		{text, ""},
		{"\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"), ""},
		{strings.ReplaceAll(text, "\n", "\r"), ""},
		{text + "<<<<<<< HEAD\n", ":4: the file has a merge conflict"},
		{text + text, ":6:1: "},
		{text[:len(text)-9], fileName + ":"},
		{"- job\n", "want a line"},
		{"job: x\n", "the source is missing"},
		{strings.Replace(text, "null", "../up", 1), "no name of a type"},
		{strings.Replace(text, "1.10", "--all", 1), "no name of a tag"},
		{strings.Replace(text, "ref:", "tag:", 1), `unknown key "tag"`},
	} {
		path := filepath.Join(t.TempDir(), fileName)
		must(t, os.WriteFile(path, []byte(c.text), plainMode))
		got, err := readOrigins(path)
		switch {
		case c.problem == "" && !maps.Equal(got, want):
			t.Errorf("%q: got %v and %v", c.text, got, err)
		case c.problem != "" && (err == nil || !strings.Contains(err.Error(), c.problem)):
			t.Errorf("%q: got %v, want %q", c.text, err, c.problem)
		}
	}
}
