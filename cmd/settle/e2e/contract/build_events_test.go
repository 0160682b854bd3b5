//go:build linux

package contract_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// eventProjects defines the shell functions of the rows of buildEvents. Each function whose name ends in _project writes a project.
// The files ../fail and ../kill make the rule for out/gen stop after four bytes.
const eventProjects = `
manifest() {
	printf 'name: p\nresources:\n- exec: [build: {provider: shell, command: "echo >>../starts; %s", inputs: %s, generates: %s}]\n' "$@" >settle.yaml
}
tick() { touch ../then ../now; until test ../now -nt ../then; do touch ../now; done; }
apply() { settle apply; tick; }
fails() { if "$@"; then exit 1; fi; tick; }
edit() { echo "int v(void) { return $1; }" >src/v.c; tick; }
data() { printf "$1" >src/data; }
c_project() {
	mkdir src; edit 1; data "text one"
	printf '#include <stdio.h>\nint v(void);\nint main() {\n#ifdef DEBUG\nputs("debug");\n#endif\nprintf("%%d", v()); }\n' >src/m.c
	echo 'head -c 4 src/data; test ! -e ../fail || exit 1
		if test -e ../kill; then rm ../kill; kill -9 $(cat ../pid) $1; exit; fi; tail -c +5 src/data' >gen
	printf 'all: out/app out/gen\nout/app: out/m.o out/v.o\n\tcc -o $@ $^ $(LINK)\nout/gen: src/data\n\tsh gen $$PPID >$@\n' >Makefile
	printf 'out/%%.o: src/%%.c\n\tmkdir -p out; cc -g $(if $(DEBUG),-DDEBUG) -c -o $@ $<\n' >>Makefile
	manifest 'echo $PPID >../pid; make -s' '[src, Makefile]' "${1:-out}"
}
prints() { test "$(out/app)" = "$1" && cmp src/data out/gen; }
killed() { touch ../kill; : >../pid; fails "$@"; }
failed() { touch ../fail; fails settle apply; rm ../fail; }
rule_project() { echo 1 >in; printf "$2" >Makefile; manifest 'make -s' in "$1"; }
env_project() { echo example >in; manifest "$1" in .env; apply; echo mine >.env; }
go_project() {
	go telemetry off; printf 'module x\ngo 1.21\n' >go.mod; echo 'package main; func main() {}' >m.go; echo app >.gitignore
	manifest 'go build -buildvcs=true -o app' m.go app; git init -q; git add .; ` + commitAll + `
}
# Like tsc --incremental, this compiler trusts its own cache, and writes its outputs even if a source has an error.
cached_project() {
	mkdir src dist cache; echo 1 | tee src/a >src/b; manifest 'sh compile' src dist
	echo 'for f in a b; do cmp -s src/$f cache/$f || tee dist/$f <src/$f >cache/$f; done; ! grep error src/b' >compile
}
`

// The results of an apply after an event.
const (
	isRight   = "right"
	isRefused = "refused"
	isWrong   = "wrong" // a known limit: the apply succeeds, and the outputs are wrong
)

// buildEvents has a script for each event, and a script that succeeds if the outputs are right. After a refusal, it has to succeed too.
var buildEvents = []struct{ name, event, check, want string }{
	{"make by hand after an edit", `c_project; apply; edit 2; make`, `prints 2`, isRight},
	{"make by hand", `c_project; apply; rm -r out; make`, `prints 1`, isRight},
	{"random build id", `c_project; apply; rm -r out; make LINK=-Wl,--build-id=uuid`, `prints 1`, isRight},
	{"text with the commit", `echo a >rev; rule_project out 'out: in\n\tcat in rev >out\n'; apply; echo b >rev; make -B`, `grep b out`, isRefused},
	{"second checkout", `c_project; cp -R . ../other; apply; (cd ../other; apply)`, `prints 1`, isRight},
	{"text with the path", `rule_project out 'out: in\n\tpwd >out\n'; cp -R . ../other; apply; (cd ../other; apply)`, `grep work$ out`, isRight},
	{
		"edit in a copy", `rule_project out 'out: in\n\tcp in out\n'; cp -R . ../other; (cd ../other; apply); cp ../other/out .; apply; echo x >out`,
		`grep x out`, isRefused,
	},
	{"debug build", `c_project; apply; make -B DEBUG=1`, `prints 1`, isRight},
	{"debug build and an edit", `c_project; apply; make -B DEBUG=1; tick; edit 2`, `prints 2`, isRight},
	{"debug build with undeclared objects", `c_project '[out/app, out/gen]'; apply; make -B DEBUG=1; tick`, `prints 1`, isWrong},
	{"branch switch", `c_project; git init -q; git add src; ` + commitAll + `; apply; edit 2; apply; git checkout src`, `prints 1`, isRight},
	{"current cache", `c_project; apply; mv out ../cache; touch src/*; tick; cp -R ../cache out`, `prints 1`, isRight},
	{"older cache", `c_project; apply; cp -R out ../cache; edit 2; apply; rm -r out; cp -R ../cache out`, `prints 2`, isRight},
	{"cache with new times and an edit", `c_project; apply; edit 2; touch out/*.o out/gen out/app`, `prints 2`, isRight},
	{"failure with half a program", `c_project; apply; data '\177ELF two'; failed`, `prints 1`, isRight},
	{"kill with half a program", `c_project; apply; data '\177ELF two'; killed settle apply`, `prints 1`, isRight},
	{"first build fails", `c_project; data '\177ELF one'; failed`, `prints 1`, isRight},
	{"first build is killed", `c_project; data '\177ELF one'; killed settle apply`, `prints 1`, isRight},
	{"kill while an object is backdated", `c_project; sed -i '1s,.*,all: out/gen out/app,' Makefile; mkdir out; apply
		make -B DEBUG=1; tick; data '\177ELF two'; killed settle apply; test out/m.o -ot src/m.c`, `prints 1`, isRight},
	{
		"failure with an empty file", `rule_project out 'out: in\n\t{ test ! -e ../fail && cat in; } >out\n'; apply; echo 2 >in; failed`,
		`cmp in out`, isRight,
	},
	{"failure with half a text", `c_project; apply; data "text two"; failed`, `prints 1`, isWrong},
	{"kill with half a text", `c_project; apply; data "text two"; killed settle apply`, `prints 1`, isWrong},
	{"make killed by hand with half a program", `c_project; apply; data '\177ELF two'; killed make`, `prints 1`, isRight},
	{"make killed by hand with half a text", `c_project; apply; data "text two"; killed make`, `prints 1`, isWrong},
	{"header that is written only if it changes", `rule_project '[app, h]' 'app: h\n\ttest ! -e ../fail\n\tcp h app\nh: in\n\tcmp in h || cp in h\n'
		apply; echo 2 >in; failed`, `cmp in app`, isRight},
	{"retry that extends its output", `echo a >in; manifest 'cat in >>out; test ! -e ../fail' in out; apply; echo b >in; failed`, `grep a out`, isRight},
	{"truncated program", `c_project; apply; truncate -s 100 out/app`, `prints 1`, isRight},
	{"deleted program", `c_project; apply; rm out/app`, `prints 1`, isRight},
	{"stray file", `c_project; apply; echo x >out/.DS_Store`, `prints 1`, isRight},
	{"go build by hand", `go_project; apply; ` + commitAll + `; go build -buildvcs=true -o app`, `./app`, isRight},
	{"go in a second checkout", `go_project; cp -R . ../other; apply; (cd ../other; apply)`, `./app`, isRight},
	{"go with a truncated program", `go_project; apply; truncate -s 200000 app`, `./app`, isWrong},
	{"cached compiler by hand", `cached_project; apply; echo 2 >src/a; sh compile`, `diff src dist`, isRight},
	{"cached compiler after an error", `cached_project; apply; echo 2 >src/a; echo error >src/b; failed; echo 3 >src/b`, `diff src dist`, isRight},
	{"cached compiler with a truncated file", `cached_project; apply; : >dist/a`, `test dist/a -nt src/a`, isRefused},
	{"cached compiler with a deleted file", `cached_project; apply; rm dist/a`, `test -e dist/b`, isRefused},
	{"edited file under test -e", `env_project 'test -e .env || cp in .env'`, `grep mine .env`, isRefused},
	{"edited file under make", `printf '.env: in\n\tcp in .env\n' >Makefile; env_project 'make .env'`, `grep mine .env`, isRefused},
	{"edited file under cp", `env_project 'cp in .env'`, `cmp in .env && settle restore last --force && grep mine .env`, isRight},
	{
		"edited SQLite file", `rule_project db 'db: in\n\trm -f db; sqlite3 db "create table t(a)"\n'; apply; sqlite3 db 'insert into t values(7)'`,
		`test "$(sqlite3 db 'select a from t')" = 7`, isRefused,
	},
	{"fresh backups under find -mtime", `echo 1 >in; mkdir dumps; manifest 'gzip <in >dumps/last.gz; find dumps -type f -mtime +7 -delete' in dumps
		apply; gzip <in >dumps/by-hand.gz; echo 2 >in`, `test -e dumps/by-hand.gz`, isRight},
}

// TestEventsOfABuild applies a project with real tools after each event. The command must start at most once, and no file may stay backdated.
func TestEventsOfABuild(t *testing.T) {
	tier.RequireLong(t, "it compiles a program for most rows")
	for _, program := range []string{"make", "cc", "git", "go", "sqlite3"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	prelude := "export GOCACHE='" + t.TempDir() + "'\n. ../functions\n" // the rows share the compiled runtime
	for _, row := range buildEvents {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			h := &buildHistory{t: t, dir: t.TempDir()}
			h.mustRun("mkdir work; cat >functions <<'END'" + eventProjects + "END")
			h.dir = filepath.Join(h.dir, "work")
			h.mustRun(prelude + row.event + "\n: >../starts")
			out, isApplied := h.run(prelude + "settle apply")
			h.mustRun(`test "$(wc -l <../starts)" -le 1; test -z "$(find . -type f ! -newermt 1990-01-01)"`)
			_, isCorrect := h.run(prelude + row.check)
			got := "broken"
			switch {
			case isApplied && isCorrect:
				got = isRight
			case isApplied:
				got = isWrong
			case isCorrect && strings.Contains(out, "it did not restore"):
				got = isRefused
			}
			if got != row.want {
				t.Errorf("the result is %s, want %s", got, row.want)
			}
		})
	}
}
