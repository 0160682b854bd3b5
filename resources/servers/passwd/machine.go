package passwd

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/resources/internal/kit"
)

// Caller returns the user who started settle through sudo or doas, "" without one.
func Caller() string { return cmp.Or(os.Getenv("SUDO_USER"), os.Getenv("DOAS_USER")) }

// CallerBehindSu is like Caller, but also finds the user behind "sudo su -". su clears its shell's environment, but still
// has SUDO_USER in its own.
func CallerBehindSu() string {
	name := Caller()
	if name != "" {
		return name
	}
	for _, a := range kit.ListAncestors() {
		if name == "" && a.Name == "su" {
			name = cmp.Or(a.Getenv("SUDO_USER"), a.Getenv("DOAS_USER"))
		}
	}
	return name
}

// GrantsSudo reports whether distributions let the members of a group use sudo.
func GrantsSudo(group string) bool { return group == "sudo" || group == "wheel" }

// Processes returns a user's running processes, such as "pid 812 (nginx)", except in the given systemd units. Like userdel,
// it ignores processes with another root directory, since containers have their own users.
func Processes(uid uint32, exceptOfUnits ...string) (list []string) {
	entries, _ := os.ReadDir("/proc") // without /proc, rely on userdel's own check
	root, _ := os.Stat("/")
	for _, entry := range entries {
		if _, ok := ParseID(entry.Name()); !ok {
			continue
		}
		dir := "/proc/" + entry.Name()
		status := readSettings(dir+"/status", ":")
		if !slices.Contains(strings.Fields(status["Uid"]), FormatID(uid)) || strings.HasPrefix(status["State"], "Z") {
			continue
		}
		groups, _ := os.ReadFile(dir + "/cgroup") // if unreadable, the process is listed
		isIn := func(unit string) bool {
			return strings.Contains(strings.ReplaceAll(string(groups), "\n", "/"), "/"+unit+"/")
		}
		if slices.ContainsFunc(exceptOfUnits, isIn) {
			continue
		}
		if its, err := os.Stat(dir + "/root"); err != nil || os.SameFile(its, root) {
			list = append(list, fmt.Sprintf("pid %s (%s)", entry.Name(), status["Name"]))
		}
	}
	return list
}

// Defaults are useradd's defaults on this host.
type Defaults struct {
	Homes    string // parent directory of new homes
	HomeMode uint32
	Skeleton []Copied // what useradd copies into a new home
	Ages     bool     // a new password has to be changed after PASS_MAX_DAYS
}

// Copied is an entry of the skeleton directory.
type Copied struct {
	Path string
	Mode fs.FileMode
}

// ReadDefaults reads /etc/default/useradd and /etc/login.defs.
func ReadDefaults() Defaults {
	useradd, login := readSettings("/etc/default/useradd", "="), readSettings("/etc/login.defs", " \t")
	d := Defaults{Homes: path.Clean(cmp.Or(useradd["HOME"], "/home")), HomeMode: 0o755}
	if mode, err := strconv.ParseUint(login["HOME_MODE"], 0, 12); err == nil {
		d.HomeMode = uint32(mode)
	} else if umask, err := strconv.ParseUint(login["UMASK"], 0, 12); err == nil {
		d.HomeMode = 0o777 &^ uint32(umask)
	}
	if days, err := strconv.Atoi(login["PASS_MAX_DAYS"]); err == nil {
		d.Ages = days >= 0 && days < noAgeing
	}
	skeleton := cmp.Or(useradd["SKEL"], "/etc/skel")
	entries, _ := os.ReadDir(skeleton) // if unreadable, useradd copies nothing
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			d.Skeleton = append(d.Skeleton, Copied{path.Join(skeleton, entry.Name()), info.Mode()})
		}
	}
	return d
}

// readSettings parses a file of key-value lines, split at any of separators. An unreadable file yields an empty map.
func readSettings(file, separators string) map[string]string {
	text, _ := os.ReadFile(file)
	settings := map[string]string{}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if i := strings.IndexAny(line, separators); i > 0 {
			settings[line[:i]] = strings.Trim(line[i+1:], " \t\"")
		}
	}
	return settings
}

// IsRootOverSSH reports whether root has logged in over ssh to run settle.
func IsRootOverSSH() bool {
	return Caller() == "" && os.Geteuid() == 0 && (os.Getenv("SSH_CONNECTION") != "" || os.Getenv("SSH_CLIENT") != "")
}
