package docs

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// docker run --user starts settle with a uid that has no account, and without USER.
func TestReadmeManifestUnderUnknownUID(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can change the uid")
	}
	t.Parallel()
	const uid = 54321
	readme, err := os.ReadFile(filepath.Join(top, "README.md"))
	_, manifest, _ := strings.Cut(string(readme), "<!-- file: settle.yaml -->\n```yaml\n")
	manifest, _, _ = strings.Cut(manifest, "```")
	dir := t.TempDir()
	err = errors.Join(err, os.WriteFile(filepath.Join(dir, "settle.yaml"), []byte(manifest), 0o644))
	if err = errors.Join(err, os.Chmod(filepath.Dir(dir), 0o755), os.Chown(dir, uid, uid)); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for _, step := range [][2]string{{"plan", "would run"}, {"apply", "2 changed"}, {"apply", "0 changed"}} {
		cmd := exec.CommandContext(ctx, "settle", step[0])
		cmd.Dir, cmd.Env = dir, []string{"PATH=/usr/bin:/bin", "SETTLE_STATE_DIR=" + filepath.Join(dir, "state")}
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uid, Gid: uid}}
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), step[1]) {
			t.Fatalf("%s: %v, want %q in:\n%s", step[0], err, step[1], out)
		}
	}
}
