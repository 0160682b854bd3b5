package systemd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// Directories returns the directories that contain unit files.
func Directories() []string { return slices.Clone(directories) }

// IsUnitFile reports whether systemd reads an absolute path when it loads units: a unit file, a drop-in, a symlink in
// NAME.wants, a directory of these, the target of systemctl link, or an init script, from which systemd generates a unit.
func IsUnitFile(path string) bool {
	if dir := filepath.Dir(path); dir == "/etc/init.d" || dir == "/etc/rc.d/init.d" {
		return true
	}
	for _, dir := range directories {
		rest, found := strings.CutPrefix(path, dir)
		if rest, inside := strings.CutPrefix(rest, "/"); found && inside {
			first, name, isBelow := strings.Cut(rest, "/")
			switch filepath.Ext(first) {
			case ".d":
				return !isBelow || isDropIn(name)
			case ".wants", ".requires", ".upholds":
				return true
			}
			return !isBelow && units.Suffix(first) != ""
		}
	}
	name := filepath.Base(path)
	return units.Suffix(name) != "" && linkedFile(filepath.Join(directories[0], name)) == path
}

// hasNewScript reports whether a reload will generate a missing service from its init script. That is so if a command or an
// archive has installed the script, or if the script has only now become executable.
func hasNewScript(u units.Unit) bool {
	if u.Load != "not-found" {
		return false
	}
	info, err := os.Stat(filepath.Join("/etc/init.d", strings.TrimSuffix(u.ID, ".service")))
	if err != nil || info.Mode()&0o100 == 0 {
		return false
	}
	_, err = os.Stat("/lib/systemd/system-generators/systemd-sysv-generator")
	return err == nil
}

// reloadTimeout is the time that systemd gives its generators.
const reloadTimeout = 90 * time.Second

// Reload runs systemctl daemon-reload. It does nothing if systemd is not running.
func (m Manager) Reload(ctx context.Context) error {
	if _, err := m.Do(ctx, model.Stage{}, reloadTimeout, "daemon-reload", ""); err != nil {
		return fmt.Errorf("systemd has not loaded the change: %w; run systemctl daemon-reload", err)
	}
	return nil
}

// witness is a unit without a file, queried to detect a global NeedDaemonReload. Since systemd 255, enabling or disabling
// any unit without a reload sets that property on every unit.
const witness = "init.scope"

// lastLoad returns when systemd last began loading all units, or the current time if that is unknown.
func lastLoad() time.Time {
	info, err := os.Stat("/run/systemd/systemd-units-load")
	if err != nil {
		return time.Now()
	}
	return info.ModTime()
}

// lastModified returns the newest modification time of a unit's files. It ignores generated files, because every reload
// rewrites them.
func lastModified(paths []string) (latest time.Time) {
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil && info.ModTime().After(latest) && !strings.HasPrefix(path, "/run/systemd/generator") {
			latest = info.ModTime()
		}
	}
	return latest
}
