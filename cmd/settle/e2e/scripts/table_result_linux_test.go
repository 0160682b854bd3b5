package scripts

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// This file describes what a run of the table of imported tasks has left behind.

// accountFile holds the fields of each line of passwd, shadow or group.
type accountFile [][]string

func readAccountFile(t *testing.T, m *machine.Machine, name string) (lines accountFile) {
	t.Helper()
	for line := range strings.Lines(m.Shell(t, "cat /etc/"+name)) {
		lines = append(lines, strings.Split(strings.TrimSuffix(line, "\n"), ":"))
	}
	return lines
}

// find returns the line whose field has a value, or nil.
func (f accountFile) find(field int, value string) []string {
	if at := slices.IndexFunc(f, func(line []string) bool { return line[field] == value }); at >= 0 {
		return f[at]
	}
	return nil
}

func (f accountFile) nameOf(id string) string {
	if line := f.find(2, id); line != nil {
		return line[0]
	}
	return "unknown"
}

type accounts struct{ users, shadow, groups accountFile }

// describeRuns returns the results of some runs by their titles.
func describeRuns(t *testing.T, m *machine.Machine, runs []tableRun) map[string]string {
	t.Helper()
	a := accounts{readAccountFile(t, m, "passwd"), readAccountFile(t, m, "shadow"), readAccountFile(t, m, "group")}
	results := map[string]string{}
	for _, r := range runs {
		text := ""
		if code, err := os.ReadFile(filepath.Join(m.Share, "logs", r.id()+".failed")); err == nil {
			text += strings.TrimSuffix("failed "+strings.TrimSpace(string(code)), " 1") + "\n" // another exit code of settle is no failure of a resource
		}
		if _, err := os.Stat(filepath.Join(m.Share, "logs", r.id()+".handler")); err == nil {
			text += "handler\n"
		}
		text += a.describe(r) + a.describeFiles(t, m.Share, "runs/"+r.id()) + a.describeFiles(t, m.Share, "home/"+r.id())
		results[r.title()] = strings.NewReplacer("/share/runs/"+r.id(), "DIR", "runs/"+r.id()+"/", "", r.id(), "NAME", " \n", "\n").Replace(text)
	}
	return results
}

// describe returns the user and the group that have the name of a run.
func (a accounts) describe(r tableRun) (text string) {
	kindOf := func(id string) string {
		switch number, _ := strconv.Atoi(id); {
		case id == r.uid():
			return "NUMBER"
		case number < 1000:
			return "system"
		}
		return "regular"
	}
	if user := a.users.find(0, r.id()); user != nil {
		var groups []string
		for _, group := range a.groups {
			if slices.Contains(strings.Split(group[3], ","), r.id()) {
				groups = append(groups, group[0])
			}
		}
		slices.Sort(groups)
		shadow := a.shadow.find(0, r.id())
		text = fmt.Sprintf("user %s, group %s, groups %v, %q, %s, %s\n", kindOf(user[2]), a.groups.nameOf(user[3]), groups, user[4], user[5], user[6])
		text += fmt.Sprintf("password %s, days %q to %q, expires %q\n", shadow[1], shadow[3], shadow[4], shadow[7])
	}
	if group := a.groups.find(0, r.id()); group != nil {
		text += "group " + kindOf(group[2]) + "\n"
	}
	return text
}

var (
	ansibleBackup = regexp.MustCompile(`\.\d+\.[\d-]+@[\d:]+~$`)
	hashedHost    = regexp.MustCompile(`\|1\|\S+`)
)

// describeFiles returns a line for each entry of a tree, which may be missing. It leaves out what is random.
func (a accounts) describeFiles(t *testing.T, share, top string) (text string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(share), top, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == top && strings.HasPrefix(top, "runs") {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		path := filepath.Join(share, name)
		var content string
		switch {
		case ansibleBackup.MatchString(name):
			text += "BACKUP\n"
			return nil
		case entry.IsDir():
			content = "directory"
		case entry.Type() == fs.ModeSymlink:
			content, err = os.Readlink(path)
			content = "-> " + content
		case strings.HasPrefix(entry.Name(), "id_"):
			content = "key"
		default:
			content = strconv.Quote(hashedHost.ReplaceAllString(readText(t, path), "HASH"))
		}
		stat := info.Sys().(*syscall.Stat_t)
		text += fmt.Sprintf("%s %04o %s:%s %s\n", name, stat.Mode&0o7777, a.users.nameOf(fmt.Sprint(stat.Uid)), a.groups.nameOf(fmt.Sprint(stat.Gid)), content)
		return err
	})
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	return text
}
