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

// unsupervised is the state of a service whose program has outlived supervise-daemon. OpenRC
// cannot stop that program, and a start would run a second one.
const unsupervised = "unsupervised"

// readSupervised completes a started unit from the files of supervise-daemon. The status tells only
// whether the supervisor runs, not whether its program does.
// A service whose program has ended does not count as running.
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

// readValue returns a number that OpenRC keeps for a started service, and when it was written.
// It is 0 without one.
func readValue(name, key string) (int, time.Time) {
	path := filepath.Join("/run/openrc/options", name, key)
	text, readErr := os.ReadFile(path)
	info, err := os.Stat(path)
	if readErr != nil || err != nil {
		return 0, time.Time{}
	}
	n, _ := strconv.Atoi(strings.TrimSpace(string(text))) // it is empty while it is written
	return n, info.ModTime()
}

// isGone reports whether a process has ended. A zombie has.
func isGone(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if errors.Is(err, os.ErrNotExist) {
		_, err = os.Stat("/proc/1") // with hidepid, a user sees only processes of their own
		return err == nil
	}
	return strings.HasPrefix(string(stat[strings.LastIndex(string(stat), ")")+1:]), " Z")
}

// refuseOrphan returns the error about the program of an unsupervised service.
func refuseOrphan(name string) error {
	child, _ := readValue(name, "child_pid")
	return fmt.Errorf("supervise-daemon is gone, and its program still runs as pid %d: end that process, then apply again", child)
}
