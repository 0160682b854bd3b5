package openrc

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model/units"
)

// unsupervised is the state of a service whose process outlived supervise-daemon. OpenRC cannot stop that process, and
// starting the service would run a second one.
const unsupervised = "unsupervised"

// readSupervised updates u from the state files of supervise-daemon, because OpenRC's status shows only whether the
// supervisor runs. A service whose own process has exited does not count as running.
func readSupervised(u *units.Unit) {
	child, _ := readValue(u.ID, "child_pid")
	if child == 0 {
		return
	}
	restarts, at := readValue(u.ID, "start_count")
	switch {
	case u.Sub == unsupervised && !isGone(child):
		u.Active = unsupervised
	case u.IsRunning() && isGone(child):
		u.Active, u.Sub, u.Restarts = "activating", units.Respawning, restarts
	case u.IsRunning():
		u.Restarts, u.Up = restarts, time.Since(at)
	}
}

// readValue returns a number that OpenRC stores for a started service, and when it was written. It returns 0 if there is
// none.
func readValue(name, key string) (int, time.Time) {
	path := filepath.Join("/run/openrc/options", name, key)
	text, readErr := os.ReadFile(path)
	info, err := os.Stat(path)
	if readErr != nil || err != nil {
		return 0, time.Time{}
	}
	n, _ := strconv.Atoi(strings.TrimSpace(string(text))) // the file is empty while being written
	return n, info.ModTime()
}

// isGone reports whether a process has exited. A zombie counts as exited.
func isGone(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if errors.Is(err, os.ErrNotExist) {
		_, err = os.Stat("/proc/1") // with hidepid, other users' processes are invisible
		return err == nil
	}
	return strings.HasPrefix(string(stat[strings.LastIndex(string(stat), ")")+1:]), " Z")
}

// refuseOrphan returns the error for a service whose process outlived supervise-daemon.
func refuseOrphan(name string) error {
	child, _ := readValue(name, "child_pid")
	return fmt.Errorf("supervise-daemon is gone, and its program still runs as pid %d: end that process, then apply again", child)
}
