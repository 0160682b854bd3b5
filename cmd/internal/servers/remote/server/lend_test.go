//go:build linux

package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// Lend itself needs root to change the owner, so this test calls the steps that select and copy the files.
func TestOnlyNamedFilesAreLent(t *testing.T) {
	dir := t.TempDir()
	writeTree(t, dir, "run=1 secret=1 sql/a.sql=1 sql/.hidden=1 sql/broken>none empty/")
	must(t, os.Chmod(dir+"/run", 0o700))
	for _, tt := range []struct{ name, script, input, want string }{
		{name: "words of a shell script", script: "./run<'sql/a.sql'", want: "run=1 sql/a.sql=1"},
		{name: "a directory", script: "ls sql", want: "sql/.hidden=1 sql/a.sql=1"},
		{name: "a pattern among the inputs", input: "sql/*", want: "sql/a.sql=1"},
		{name: "an empty directory", script: "ls empty"},
		{name: "a bare wildcard", script: "select * from users"},
		{name: "an absolute path", script: "cat /secret"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			top := t.TempDir()
			for _, file := range listNamed(model.Command{Dir: dir, Argv: []string{"sh", "-c", tt.script}}, []string{tt.input}) {
				to := top + strings.TrimPrefix(file, dir)
				must(t, copyReadable(file, top, to))
				info, err := os.Stat(to)
				must(t, err)
				expect(t, to+" is executable", info.Mode().Perm() == 0o755, filepath.Ext(to) != ".sql")
			}
			expect(t, "the copies", readTree(top), tt.want)
		})
	}
}

func TestCommandsThatNeedNoCopies(t *testing.T) {
	request, archive := pack(t, "", "")
	g, self := enter(t, t.TempDir(), true, request, archive), uint32(os.Geteuid())
	for name, cmd := range map[string]model.Command{
		"no user":             {Dir: g.site.Root},
		"settle's user":       {Dir: g.site.Root, User: &model.Credential{UID: self}},
		"outside the project": {Dir: t.TempDir(), User: &model.Credential{UID: self + 1}},
	} {
		lent, done, err := g.Lend(cmd, nil)
		must(t, err)
		done()
		expect(t, name, lent.Dir, cmd.Dir)
	}
}
