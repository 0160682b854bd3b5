package encrypted

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// editorGrace is how long the editor has to exit after settle is interrupted.
const editorGrace = 2 * time.Second

// Edit opens text, the plaintext of file, in the user's editor and returns the result. The temporary copy and the editor's
// swap files are kept in a private directory, in memory if possible.
func Edit(ctx context.Context, file string, text []byte) ([]byte, error) {
	dir, err := makePrivateDir()
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	path := filepath.Join(dir, strings.TrimSuffix(filepath.Base(file), Extension))
	if err := os.WriteFile(path, text, 0o600); err != nil {
		return nil, err
	}
	editor := cmp.Or(os.Getenv("EDITOR"), os.Getenv("VISUAL"), "vi")
	script := "exec " + editor + ` "$@"` // as in git, $EDITOR may include arguments
	cmd := exec.CommandContext(ctx, "/bin/sh", slices.Concat([]string{"-c", script, "sh"}, listPrivacyFlags(editor), []string{path})...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGTERM) }, editorGrace
	switch err := cmd.Run(); {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case err != nil:
		return nil, model.NewAdvice(fmt.Sprintf("the editor %q failed: %v", editor, err), "nothing was changed")
	}
	return bounded.ReadFile(path, bounded.Data)
}

// listPrivacyFlags returns the flags that stop an editor from saving plaintext in the user's home directory. By default,
// Vim stores deleted lines there, even when it is started as vi.
func listPrivacyFlags(editor string) []string {
	name, _, _ := strings.Cut(strings.TrimSpace(editor), " ")
	path, _ := exec.LookPath(name)        // the shell reports a missing editor
	path, _ = filepath.EvalSymlinks(path) // on error, path is empty and matches no editor
	if program, _, _ := strings.Cut(filepath.Base(path), "."); program != "vim" && program != "nvim" {
		return nil
	}
	return []string{"-n", "-i", "NONE", "-c", "set noundofile nobackup nowritebackup"}
}

// makePrivateDir creates a temporary directory that only the user can access, on an in-memory file system if there is one.
func makePrivateDir() (string, error) {
	const pattern = "settle-secret-"
	for _, parent := range []string{os.Getenv("XDG_RUNTIME_DIR"), "/dev/shm"} {
		if parent == "" {
			continue
		}
		if dir, err := os.MkdirTemp(parent, pattern); err == nil {
			return dir, nil
		}
	}
	return os.MkdirTemp("", pattern)
}
