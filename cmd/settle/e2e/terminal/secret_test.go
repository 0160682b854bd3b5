package terminal

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestPassphraseAndSecondEdit(t *testing.T) {
	dir := t.TempDir()
	keygen := exec.CommandContext(t.Context(), "sh", "-c", "ssh-keygen -q -t ed25519 -a 1 -N 'open sesame' -f key && cp key.pub .recipients")
	keygen.Dir = dir
	if out, err := keygen.CombinedOutput(); err != nil {
		t.Skipf("ssh-keygen: %v: %s", err, out)
	}
	writeFile(t, filepath.Join(dir, "settle.yaml"), "vars: {word: {type: string}}\nvars_from: s.age\nresources: [file: [a: {path: a, content: '${var.word}'}]]\n")
	// The first edit leaves a list open, and the second one closes it.
	writeFile(t, filepath.Join(dir, "editor"), `if [ -s "$1" ]; then sed -i 's/\[//' "$1"; else echo 'word: [correct-horse' >"$1"; fi`)
	x := startTerminal(t, 200, dir)
	x.types("export SETTLE_IDENTITY=key EDITOR='sh editor'; settle secret edit s.age")
	x.sees("edit again?")
	x.types("y")
	x.sees("s.age: encrypted for 1 key")

	x.types("settle apply; echo exit $?")
	x.sees("Passphrase of key:")
	x.do("send-keys", "C-c")
	x.sees("key (fits, but needs its passphrase)", "exit 65")

	x.types("settle apply --identity ./key && cat a")
	x.sees("--identity ./key && cat a", "Passphrase of ./key:") // the terminal has its echo again
	x.types("open sesame")
	if screen := x.sees("correct-horse"); strings.Contains(screen, "sesame") {
		t.Errorf("the passphrase is shown:\n%s", screen)
	}
}
