package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

// runningProgram is the running settle-fleet binary and the path that it was started from.
type runningProgram struct {
	path    string
	running *os.File    // remains readable after the file at path is replaced
	same    os.FileInfo // the last file seen at path that matched the running binary
}

// openRunningProgram opens the running binary. If it was started through a symlink, path is the symlink, because an upgrade
// may retarget it.
func openRunningProgram() (*runningProgram, error) {
	path, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find the running program: %w", err)
	}
	p := &runningProgram{path: path}
	if p.running, err = os.Open(path); err == nil {
		p.same, err = p.running.Stat()
	}
	if err != nil {
		return nil, fmt.Errorf("open the running program: %w", err)
	}
	if named, err := exec.LookPath(os.Args[0]); err == nil {
		info, err := os.Stat(named)
		if absolute, absErr := filepath.Abs(named); err == nil && absErr == nil && os.SameFile(info, p.same) {
			p.path = absolute
		}
	}
	return p, nil
}

// tryLimit is how long a new binary may take to print its version.
const tryLimit = 30 * time.Second

// Replaced reports whether a different binary is now at the path, and returns an error if that binary fails to start. A
// missing file, or one rewritten with the same content, does not count.
func (p *runningProgram) Replaced(ctx context.Context) (bool, error) {
	info, err := os.Stat(p.path)
	if missing := err != nil; missing || os.SameFile(info, p.same) && info.ModTime().Equal(p.same.ModTime()) {
		return false, nil
	}
	if info.Size() == p.same.Size() && info.Mode() == p.same.Mode() && p.hasSameContent() {
		p.same = info
		return false, nil
	}
	ctx, stop := context.WithTimeout(ctx, tryLimit)
	defer stop()
	try := exec.CommandContext(ctx, p.path, "version")
	try.WaitDelay = time.Second
	out, err := try.Output()
	if err == nil && !bytes.HasPrefix(out, []byte("settle-fleet ")) {
		err = fmt.Errorf("it prints %.40q as its version", out)
	}
	if err != nil {
		return false, fmt.Errorf("the new %s does not start: %w; replace it before the agent is restarted", p.path, err)
	}
	return true, nil
}

func (p *runningProgram) hasSameContent() bool {
	file, err := os.Open(p.path)
	if err != nil {
		return false
	}
	defer file.Close()
	sum := func(f *os.File) []byte {
		hash := sha256.New()
		_, _ = io.Copy(hash, io.NewSectionReader(f, 0, p.same.Size())) // a failed read just gives a different checksum
		return hash.Sum(nil)
	}
	return bytes.Equal(sum(file), sum(p.running))
}

// Restart execs the binary at the path with the same arguments. The process ID is kept, so the service manager is
// unaffected. It returns only on failure.
func (p *runningProgram) Restart() error {
	return fmt.Errorf("start %s: %w", p.path, syscall.Exec(p.path, os.Args, os.Environ()))
}
