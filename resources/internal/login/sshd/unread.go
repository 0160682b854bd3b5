package sshd

import (
	"context"
	"os"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// pidFile is written by sshd each time that it has read its configuration. It is missing while only a socket unit
// listens; the next connection then starts an sshd that reads the present files.
const pidFile = "/run/sshd.pid"

// IsUnread reports whether the file has changed since the running sshd read it. sshd cannot be queried for its
// settings, so this compares the modification times of the file and of pidFile.
func (d Declaration) IsUnread(ctx context.Context) bool {
	file, err := os.Stat(d.File)
	if err != nil || file.ModTime().After(time.Now()) { // no reload would get past a time in the future
		return false
	}
	// A reload only sends a signal, so wait until sshd has been idle twice in a row.
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	for wasIdle := false; ; {
		read, err := os.Stat(pidFile)
		if err != nil || !file.ModTime().After(read.ModTime()) {
			return false
		}
		isRunning, isIdle := readDaemonState()
		if !isRunning {
			return false
		}
		if wasIdle && isIdle || model.Sleep(ctx, 50*time.Millisecond) != nil {
			return isRead(ReadOwn(), d.File)
		}
		wasIdle = isIdle
	}
}

// readDaemonState reports whether the process in pidFile is an sshd, and whether it sleeps. A killed sshd leaves its
// pid file behind.
func readDaemonState() (isRunning, isIdle bool) {
	pid, _ := os.ReadFile(pidFile) // after either error, stat is empty
	stat, _ := os.ReadFile("/proc/" + strings.TrimSpace(string(pid)) + "/stat")
	_, state, isSSHD := strings.Cut(string(stat), " (sshd) ")
	return isSSHD && !strings.HasPrefix(state, "Z"), strings.HasPrefix(state, "S")
}
