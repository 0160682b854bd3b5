//go:build unix

package docs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
)

// planningSettle is a shell function that plans before each apply, and drops -q, which would hide a note.
const planningSettle = `
settle() {
  for word; do shift; [ "$word" = -q ] || set -- "$@" "$word"; done
  if [ "$1" = apply ]; then (shift; command settle plan "$@") || return; fi
  command settle "$@"
}
`

// remark matches a note, a warning or a line of the log.
var remark = regexp.MustCompile(`(?im)^(note|warn|info|erro).*`)

// ofRollback matches the notes of a manual rollback, of the fix of a rolled-back release, and of a replaced output. A page shows them on purpose.
var ofRollback = regexp.MustCompile(`(?m)^note: (the hold of run \S+ ends|settle undo runs no checks|.*: the command has replaced dist/index).*`)

func TestProvisionExamplePrintsNoNote(t *testing.T) {
	t.Parallel()
	out := runUnprivileged(t, planningSettle+"cd manifests/examples/provision; rm -rf work; settle plan --ask-helpers; settle apply; settle apply")
	if remark.MatchString(out) {
		t.Errorf("the example prints:\n%s", out)
	}
}

func TestFirstExamplesPrintNoNote(t *testing.T) {
	t.Parallel()
	for page, wantApplies := range map[string]int{top + "/README.md": 3, "commands.md": 11, "builds.md": 7, "deploy.md": 7, "provision.md": 2} {
		t.Run(filepath.Base(page), func(t *testing.T) {
			t.Parallel()
			text := readFile(t, ".", page)
			if _, err := exec.LookPath("/usr/bin/python3"); err != nil && strings.Contains(text, "python3") {
				t.Skip("no python3 in /usr/bin")
			}
			out := runUnprivileged(t, planningSettle+scriptOfPage(t, text))
			if found := remark.FindAllString(ofRollback.ReplaceAllString(out, ""), -1); found != nil {
				t.Errorf("the page prints:\n%s", strings.Join(found, "\n"))
			}
			if applies := strings.Count(out, " unchanged in "); applies < wantApplies {
				t.Errorf("the page has only %d applies:\n%s", applies, out)
			}
		})
	}
}

// scriptOfPage returns a shell script with the files and commands of a page, without those that need a server.
func scriptOfPage(t *testing.T, page string) string {
	t.Helper()
	blocks, err := parsePage(page)
	if err != nil {
		t.Fatal(err)
	}
	var script strings.Builder
	for _, b := range blocks {
		if scene, isNew := b.mark("scene"); isNew {
			script.WriteString("mkdir ~/" + scene + "; cd ~/" + scene + "\n")
		}
		_, needsRoot := b.mark("server")
		_, isNotRun := b.mark("not run")
		switch name, isFile := b.mark("file"); {
		case needsRoot, isNotRun:
		case isFile:
			script.WriteString("cat >" + name + " <<'END OF FILE'\n" + b.text + "END OF FILE\n")
		case strings.HasPrefix(b.text, "go run ./cmd/settle"):
			script.WriteString(strings.TrimPrefix(b.text, "go run ./cmd/"))
		case b.lang == "sh":
			script.WriteString(b.text)
		case b.lang == "console":
			commands, err := parseConsole(b.text)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range commands {
				fmt.Fprintf(&script, "code=0; { %s} || code=$?; test $code = %d\n", c.command, c.exit)
			}
		}
	}
	return script.String()
}

// runUnprivileged runs a script in a new home directory that has settle and the examples. root runs it as nobody.
func runUnprivileged(t *testing.T, script string) string {
	t.Helper()
	home := t.TempDir()
	setup := `chmod 755 "$0/.." && mkdir "$0/manifests" && cp -R "$1/manifests/examples" "$0/manifests" && cp "$(command -v settle)" "$0"`
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = home
	cmd.Env = []string{"HOME=" + home, "PATH=" + home + ":/usr/bin:/bin", "SETTLE_STATE_DIR=" + filepath.Join(home, "state")}
	if os.Geteuid() == 0 {
		setup += ` && chown -R 65534:65534 "$0"`
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	}
	if out, err := exec.Command("sh", "-c", setup, home, top).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out)
}
