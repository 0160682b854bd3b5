//go:build linux

package aside_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/providers/migrate/aside"
)

// The names and the index line are from the recording of 0.11 in testdata/releases.
func TestRecover(t *testing.T) {
	const hidden, edit, partial = ".settle-aside-76e526c1", "my own fix\n", "half writ"
	for _, c := range []struct {
		name                       string
		isMoved, isCopied, isInWay bool
	}{
		{name: "a moved output", isMoved: true},
		{name: "a moved output with a copy", isMoved: true, isCopied: true},
		{name: "only the copy is left", isCopied: true},
		{name: "another file has taken its place", isMoved: true, isInWay: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			project, backups := t.TempDir(), t.TempDir()
			output, dir := filepath.Join(project, "src", "parser.c"), filepath.Join(project, hidden)
			copies := filepath.Join(backups, fmt.Sprintf("20270104T232755Z-7gaw5g-aside-%.4x", sha256.Sum256([]byte(dir))))
			if c.isMoved {
				write(t, filepath.Join(dir, ".gitignore"), "*\n")
				write(t, filepath.Join(dir, "src", "parser.c~"), edit)
			}
			if c.isCopied {
				write(t, filepath.Join(copies, ".settle-index"), fmt.Sprintf("copy 644 0 0 1799105275828879936 %q\n", output))
				write(t, filepath.Join(copies, output), edit)
			}
			if c.isInWay {
				write(t, output, partial)
			}
			backup := filepath.Join(backups, "20270109T120000Z-aaaaaa")
			note, err := aside.Recover(aside.Command{ID: "exec#generate", Dir: filepath.Dir(output), ProjectDir: project, BackupDir: backup})
			if err != nil {
				t.Fatal(err)
			}
			wantContent(t, output, edit)
			if saved := filepath.Join(backup, output+".interrupted"); c.isInWay {
				wantContent(t, saved, partial)
			}
			if strings.Contains(note, "parser.c.interrupted") != c.isInWay {
				t.Errorf("the note is %q", note)
			}
			for _, path := range []string{dir, copies} {
				if _, err := os.Lstat(path); err == nil {
					t.Errorf("%s is left", path)
				}
			}
		})
	}
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func wantContent(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); string(got) != want {
		t.Errorf("%s has %q, want %q: %v", path, got, want, err)
	}
}
