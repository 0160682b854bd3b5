package file_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/testdata/tier"
)

// sh runs a script in a directory, and returns its output.
func sh(t *testing.T, dir, script string) string {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// converge applies a manifest, after which a plan has to find nothing. It returns the first plan.
func converge(t *testing.T, dir, yaml string) (plan string) {
	t.Helper()
	for _, r := range walk(t, dir, yaml, engine.Preview) {
		plan += shown(&r, dir) + "\n" + strings.ReplaceAll(r.Diff, dir, "DIR")
	}
	walk(t, dir, yaml, engine.Apply)
	for _, r := range walk(t, dir, yaml, engine.Preview) {
		if text := shown(&r, dir); !strings.HasPrefix(text, "stable") {
			t.Errorf("after an apply: %s\n%s", text, r.Diff)
		}
	}
	return plan
}

func randomSymbols(r *rand.Rand) string {
	pick := func(list string) string {
		words := strings.Split(list, " ")
		return words[r.IntN(len(words))]
	}
	var clauses []string
	for range 1 + r.IntN(3) {
		clause := pick(" u g o a ug go")
		for range 1 + r.IntN(2) {
			clause += pick("+ - =") + pick("r w x X s t rw rX rwX rwx rxs wt u g o")
		}
		clauses = append(clauses, clause+pick("     ="))
	}
	return strings.Join(clauses, ",")
}

func TestSymbolicModesAreThoseOfChmod(t *testing.T) {
	if os.Geteuid() != 0 || !strings.Contains(sh(t, ".", "chmod --version || true"), "GNU") {
		t.Skip("needs GNU chmod, and root for entries that their owner cannot read")
	}
	r, dir := rand.New(rand.NewPCG(1, 2)), t.TempDir()
	script, yaml := "mkdir ours theirs; chmod g+s ours theirs\n", "- file:\n"
	for i := 0; i < tier.Choose(50, 400); {
		symbols, kind := randomSymbols(r), r.IntN(2)
		line := fmt.Sprintf("    - %s/ours/%d: {ensure: %s, mode: %q}\n", dir, i, []string{"present", "directory"}[kind], symbols)
		if _, problems := load(dir, "- file:\n"+line); len(problems) > 0 {
			if !strings.Contains(fmt.Sprint(problems), "again in the next run") {
				t.Fatal(problems)
			}
			continue
		}
		create := []string{": >", "mkdir "}[kind]
		script += fmt.Sprintf("%stheirs/%d\n", create, i)
		if r.IntN(4) > 0 { // else settle creates it
			script += fmt.Sprintf("%sours/%d; chmod %05o ours/%[2]d theirs/%[2]d\n", create, i, r.IntN(0o10000))
		}
		script += fmt.Sprintf("chmod -- %s theirs/%d\n", symbols, i)
		yaml += line
		i++
	}
	sh(t, dir, script)
	converge(t, dir, yaml)
	if diff := cmp.Diff(sh(t, dir, "cd theirs; stat -c '%n %a' *"), sh(t, dir, "cd ours; stat -c '%n %a' *")); diff != "" {
		t.Errorf("-chmod +settle:\n%s\n%s", diff, yaml)
	}
}

func TestModesOfTrees(t *testing.T) {
	const tree = "- file:\n    - t: {path: t, ensure: directory, recurse_mode: true, mode: "
	for _, c := range []struct{ name, setup, yaml, plan, want string }{
		{
			"X, links and pipes", "touch t/a t/d/run out; chmod 755 t/d/run; ln -s ../out t/link; mkdir far; ln -s ../far t/far; mkfifo t/pipe",
			tree + `"u=rwX,g=rX,o="}`, "mode of 3 entries below it → u=rwX,g=rX,o=\n~ DIR/t/a 0644 → 0640\n",
			"far 755 out 644 t 750 t/a 640 t/d 750 t/d/run 750 t/pipe 644",
		},
		{"octal", "touch t/a", tree + `"0640"}`, "mode 0755 → 0750", "t 750 t/a 640 t/d 750"},
		{"keys", "mkdir -m 700 t/.ssh; install -m 600 /dev/null t/.ssh/id_rsa", tree + `"a+rX,g+w"}`, "", "t 775 t/.ssh 700 t/.ssh/id_rsa 600 t/d 775"},
		{"a private file", "touch t/a; install -m 600 /dev/null t/env", tree + `"0664"}`, "as files of their own: DIR/t/env", ""},
		{"a file of a group", "install -m 640 /dev/null t/env", tree + "a+rX}", "as files of their own: DIR/t/env", ""},
		{"many", "cd t/d; touch $(seq 9)", tree + "o=}", "… and 5 more", ""},
		{"no file gains setgid", "touch t/a t/b; chmod 4755 t/b", tree + "g+ws}", "", "t 2775 t/a 664 t/b 4775 t/d 2775"},
		{"a name outside", "touch out t/a; ln out t/b; ln t/a t/c", tree + "o=}", "(hard links) outside", "out 644 t 750 t/a 640 t/b 644 t/c 640 t/d 750"},
		{
			"declared entries", "touch t/d/a t/b; mkdir t/in; touch t/in/a; ln -s t/b link",
			tree + `o=}
    - d: {path: t/d, ensure: directory, mode: o+r}
    - new: {path: t/new, mode: "0604"}
    - link: {path: link, mode: "0606"}
    - in: {path: t/in, ensure: directory, mode: o+w, recurse_mode: true}`,
			"", "t 750 t/b 606 t/d 755 t/d/a 640 t/in 757 t/in/a 646 t/new 604",
		},
		{
			"a copy", "mkdir -p s/d; touch s/a s/b s/run s/d/c t/d/own; chmod 755 s/run",
			`- file:
    - t: {path: t, source: s, recurse: true, mode: "g+wX,o="}
    - b: {path: t/b, mode: "u+x,o+r"}
    - d: {path: t/d, ensure: directory, mode: go=, recurse_mode: true}`,
			"", "s 755 s/a 644 s/b 644 s/d 755 s/d/c 644 s/run 755 t 770 t/a 660 t/b 764 t/d 700 t/d/c 660 t/d/own 600 t/run 770",
		},
		{
			"new content", "echo old >t/a; chmod 600 t/a", "- file: [a: {path: t/a, content: new, mode: u+x}, b: {path: t/b, content: new, mode: u+x, sensitive: true}]",
			"content differs, mode 0600 → 0700", "t 755 t/a 700 t/b 700 t/d 755",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			sh(t, dir, "mkdir -p t/d; "+c.setup)
			if plan := converge(t, dir, c.yaml); !strings.Contains(plan, c.plan) {
				t.Errorf("the plan lacks %q:\n%s", c.plan, plan)
			}
			got := sh(t, dir, `find * -name state -prune -o ! -type l -printf '%p %m\n' | LC_ALL=C sort | xargs`)
			if c.want != "" && got != c.want+"\n" {
				t.Errorf("got  %swant %s", got, c.want)
			}
		})
	}
}
