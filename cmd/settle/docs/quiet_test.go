//go:build unix

package docs

import (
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
  if [ "$1" = apply ]; then (shift; command settle plan "$@"); fi
  command settle "$@"
}
`

func TestFirstExamplesPrintNoNote(t *testing.T) {
	t.Parallel()
	remark := regexp.MustCompile(`(?im)^(note|warn|info|erro).*`)
	for page, wantApplies := range map[string]int{"README.md": 3, "cmd/settle/docs/exec.md": 4} {
		text, err := os.ReadFile(filepath.Join(top, page))
		if err != nil {
			t.Fatal(err)
		}
		out := runUnprivileged(t, planningSettle+scriptOfPage(t, string(text)))
		if found := remark.FindAllString(out, -1); found != nil {
			t.Errorf("%s prints:\n%s", page, strings.Join(found, "\n"))
		}
		if applies := strings.Count(out, " unchanged in "); applies < wantApplies {
			t.Errorf("%s has only %d applies:\n%s", page, applies, out)
		}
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
		switch name, isFile := b.mark("file"); {
		case needsRoot:
		case isFile:
			script.WriteString("cat >" + name + " <<'END OF FILE'\n" + b.text + "END OF FILE\n")
		case strings.HasPrefix(b.text, "go run ./cmd/settle"):
			script.WriteString(strings.TrimPrefix(b.text, "go run ./cmd/"))
		case b.lang == "console":
			commands, err := parseConsole(b.text)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range commands {
				script.WriteString(c.command)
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
