package selinux

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/model/disk"
)

// answers caches the results of matchpathcon until the policy files change.
type answers struct {
	sync.Mutex
	expected     []func() []disk.Entry
	labels       map[disk.Entry]string // "" if the policy has no label
	failure      error                 // cached, so that later lookups start no process
	customizable []string
	contexts     string // directory of the policy files
	version      string // result of readVersion when the cache was reset
}

var policy answers

// Expect registers files whose labels may be needed later, so that one matchpathcon call covers them all.
func Expect(list func() []disk.Entry) {
	policy.Lock()
	defer policy.Unlock()
	policy.expected = append(policy.expected, list)
}

// Prepare looks up the labels of entries in one batch, and caches them.
func Prepare(entries []disk.Entry) {
	if len(entries) > 0 && IsOn() {
		_, _ = policy.find(entries[0], entries...) // the next lookup reports the error
	}
}

// FindProgram returns the path of matchpathcon, or "". If it is missing, all lookups return no label.
func FindProgram() string {
	for _, dir := range []string{"/usr/sbin", "/sbin", "/usr/bin"} {
		if path, err := exec.LookPath(dir + "/matchpathcon"); err == nil {
			return path
		}
	}
	return ""
}

// isCustomizable reports whether restorecon leaves a label alone. find must have been called first.
func (a *answers) isCustomizable(label string) bool {
	a.Lock()
	defer a.Unlock()
	return slices.Contains(a.customizable, disk.TypeOf(label))
}

// find returns the policy's label for e, or "". It also looks up and caches the labels of others.
func (a *answers) find(e disk.Entry, others ...disk.Entry) (string, error) {
	a.Lock()
	defer a.Unlock()
	if a.readVersion() != a.version {
		a.reset()
	}
	if label, ok := a.labels[e]; ok && others == nil || FindProgram() == "" {
		return label, nil
	}
	if a.failure != nil {
		return "", a.failure
	}
	entries := append([]disk.Entry{e}, others...)
	for _, list := range a.expected {
		entries = append(entries, list()...)
	}
	for kind, group := range a.group(entries) {
		if err := a.ask(kind, group); err != nil {
			a.failure = fmt.Errorf("ask matchpathcon for SELinux labels: %w", err)
			return "", a.failure
		}
	}
	return a.labels[e], nil
}

// readVersion returns a string that changes with the file_contexts files, which an earlier resource may modify.
func (a *answers) readVersion() string {
	version := fmt.Appendln(nil, a.contexts)
	for _, suffix := range []string{"", ".local", ".homedirs", ".subs", ".subs_dist"} {
		if info, err := os.Stat(a.contexts + "/files/file_contexts" + suffix); err == nil {
			version = fmt.Appendln(version, suffix, info.Size(), info.ModTime().UnixNano())
		}
	}
	return string(version)
}

func (a *answers) reset() {
	name := "targeted"
	text, _ := os.ReadFile(config) // matchpathcon reports a missing policy
	for line := range strings.Lines(string(text)) {
		if key, value, _ := strings.Cut(line, "="); strings.EqualFold(strings.TrimSpace(key), "SELINUXTYPE") {
			name = strings.TrimSpace(value)
		}
	}
	a.contexts = filepath.Join(filepath.Dir(config), name, "contexts")
	text, _ = os.ReadFile(a.contexts + "/customizable_types") // the file is optional
	a.version, a.labels, a.customizable = a.readVersion(), map[disk.Entry]string{}, strings.Fields(string(text))
	a.failure = nil
}

// group returns the uncached entries, plus the parent directories of new entries, keyed by the file type to pass to
// matchpathcon -m. The key is "" for entries that exist.
func (a *answers) group(entries []disk.Entry) map[string][]disk.Entry {
	groups, seen := map[string][]disk.Entry{}, map[disk.Entry]bool{}
	kinds := map[fs.FileMode]disk.Kind{0: disk.Regular, fs.ModeDir: disk.Directory, fs.ModeSymlink: disk.Link}
	names := map[disk.Kind]string{disk.Regular: "file", disk.Directory: "dir", disk.Link: "lnk_file"}
	for _, e := range entries {
		for !seen[e] {
			seen[e] = true
			name := names[e.Kind]
			if info, err := os.Lstat(e.Path); err == nil && kinds[info.Mode().Type()] == e.Kind {
				name = ""
			}
			if _, ok := a.labels[e]; !ok {
				groups[name] = append(groups[name], e)
			}
			if name != "" {
				e = disk.Entry{Path: filepath.Dir(e.Path), Kind: disk.Directory}
			}
		}
	}
	return groups
}

// ask runs matchpathcon for entries of one file type, and caches the labels.
func (a *answers) ask(kind string, entries []disk.Entry) error {
	const maxBytes, pointer = 512 << 10, 9 // a quarter of the usual ARG_MAX
	for len(entries) > 0 {
		args, count := []string{"-N", "-n"}, 0
		if kind != "" {
			args = append(args, "-m", kind)
		}
		for size := 0; count < len(entries) && size < maxBytes; count++ {
			args, size = append(args, entries[count].Path), size+len(entries[count].Path)+pointer
		}
		labels, err := runProgram(args)
		if err != nil {
			return err
		}
		if len(labels) != count {
			return fmt.Errorf("it printed %d labels for %d paths", len(labels), count)
		}
		for i, label := range labels {
			a.labels[entries[i]] = strings.TrimPrefix(label, "<<none>>")
		}
		entries = entries[count:]
	}
	return nil
}

func runProgram(args []string) (words []string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute) //nolint:forbidigo // the functions of the disk have no context
	defer cancel()
	var complaint strings.Builder
	cmd := exec.CommandContext(ctx, FindProgram(), args...) // the paths are absolute, so none is a flag
	cmd.Env, cmd.Stderr = []string{}, &complaint
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, strings.TrimSpace(complaint.String()))
	}
	return strings.Fields(string(out)), nil
}
