package sshd

import (
	"context"
	"os"
	"path"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// pidFile is written by sshd each time that it has read its configuration. It is missing while only a socket unit
// listens; the next connection then starts an sshd that reads the present files.
const pidFile = "/run/sshd.pid"

// IsUnread reports whether the file has changed since the running sshd read it.
func (d Declaration) IsUnread(ctx context.Context) bool {
	return isNewerThanDaemon(ctx, d.File) && isRead(ReadOwn(), d.File)
}

// IsRemovalUnread is IsUnread for a file that is known to have been removed, or to have lost some of its text. A missing
// file has no modification time, so the time of its directory is used.
func (d Declaration) IsRemovalUnread(ctx context.Context) bool {
	changed := d.File
	if _, err := os.Stat(changed); err != nil {
		changed = path.Dir(changed)
	}
	withSetting := Overlay{d.File: kit.DescribeContent("UsePAM yes\n")} // isRead finds only a file that has a setting
	return isNewerThanDaemon(ctx, changed) && isRead(withSetting.Read(ConfigFile, Dir), d.File)
}

// isNewerThanDaemon reports whether name was modified after the running sshd read its configuration. sshd cannot be
// queried for its settings, so this compares the modification times of name and of pidFile.
func isNewerThanDaemon(ctx context.Context, name string) bool {
	file, err := os.Stat(name)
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
			return true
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
