//go:build linux

package crash

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// call is a system call that succeeded.
type call struct {
	name   string
	path   string
	data   string // written; the flags of openat; the new path of renameat
	number int    // an offset or a length
}

// record applies and returns the system calls on files of settle and its commands. One
// apply in two is killed at one of them.
func (w *world) record() []call {
	trace := filepath.Join(w.dir, "trace")
	const calls = "write,pwrite64,fsync,openat,mkdirat,renameat,unlinkat,ftruncate"
	words := []string{"strace", "-f", "-qq", "-y", "-xx", "-s", "10000000", "-o", trace, "-e", "trace=" + calls}
	if w.rand.IntN(2) == 0 {
		words = append(words, "-e", fmt.Sprintf("inject=fsync:signal=KILL:when=%d", 1+w.rand.IntN(8)))
	} else {
		words = append(words, "--seccomp-bpf") // faster; see inject
	}
	cmd := w.applyUnder(words)
	if wasKilled(cmd.Wait()) {
		w.tally.add(&w.tally.kills, 1)
	}
	text, err := os.ReadFile(trace)
	if err != nil {
		w.Fatal(err)
	}
	all, err := parseTrace(string(text))
	if err != nil {
		w.Fatal(err)
	}
	return all
}

// parseTrace reads what strace writes with -f, -y and -xx.
func parseTrace(text string) ([]call, error) {
	var all []call
	begun := map[string]string{} // by process: a call that another one interrupted in the trace
	for line := range strings.Lines(text) {
		process, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		rest = strings.TrimSpace(rest)
		if start, ok := strings.CutSuffix(rest, "<unfinished ...>"); ok {
			begun[process] = start
			continue
		}
		if strings.HasPrefix(rest, "<... ") {
			_, end, _ := strings.Cut(rest, "resumed>")
			rest = begun[process] + end
		}
		c, ok, err := parseCall(rest)
		if err != nil {
			return nil, fmt.Errorf("%w in %q", err, line)
		}
		if ok {
			all = append(all, c)
		}
	}
	return all, nil
}

// parseCall reads one call; ok is false for one that failed, and for other lines.
func parseCall(text string) (c call, ok bool, err error) {
	end := strings.LastIndex(text, " = ")
	open := strings.IndexByte(text, '(')
	if open < 0 || end < open || strings.HasPrefix(text[end:], " = -") || strings.HasPrefix(text[end:], " = ?") {
		return c, false, nil
	}
	c.name = text[:open]
	args := strings.Split(strings.TrimSuffix(strings.TrimSpace(text[open+1:end]), ")"), ", ")
	for i := range args {
		args[i] = strings.TrimSpace(args[i])
	}
	number := ""
	switch c.name {
	case "write", "fsync", "ftruncate", "pwrite64":
		_, path, _ := strings.Cut(args[0], "<")
		c.path, err = unescape(strings.TrimSuffix(path, ">"))
	default:
		c.path, err = unescape(args[1])
	}
	if err != nil {
		return c, false, err
	}
	switch c.name {
	case "openat":
		c.data = args[2]
	case "write", "pwrite64":
		c.data, err = unescape(args[1])
	case "renameat":
		c.data, err = unescape(args[3])
	}
	switch c.name {
	case "ftruncate":
		number = args[1]
	case "pwrite64":
		number = args[3]
	}
	if err == nil && number != "" {
		c.number, err = strconv.Atoi(number)
	}
	return c, err == nil, err
}

// unescape returns the text that strace writes as \xHH, with or without quotes.
func unescape(text string) (string, error) {
	return strconv.Unquote(`"` + strings.Trim(text, `"`) + `"`)
}

func TestParseTrace(t *testing.T) {
	got, err := parseTrace(`7  openat(AT_FDCWD<\x2f\x77>, "\x2f\x77\x2f\x61", O_WRONLY|O_CREAT, 0600) = 3<\x2f\x77\x2f\x61>
7  write(3<\x2f\x77\x2f\x61>, "\x61\x2c\x20\x29\x0a", 5 <unfinished ...>
8  fsync(4<\x2f\x77>) = -1 EIO (Input/output error) (INJECTED)
7  <... write resumed>) = 5
8  pwrite64(3<\x2f\x77\x2f\x61>, "\x62", 1, 3 <unfinished ...>
8  <... pwrite64 resumed>)           = 1
8  renameat(AT_FDCWD<\x2f\x77>, "\x2f\x61", AT_FDCWD<\x2f\x77>, "\x2f\x62") = 0
8  ftruncate(3<\x2f\x77\x2f\x61>, 12) = 0
7  fsync(3<\x2f\x77\x2f\x61>) = ?
7  +++ killed by SIGKILL +++
`)
	if err != nil {
		t.Fatal(err)
	}
	want := []call{
		{name: "openat", path: "/w/a", data: "O_WRONLY|O_CREAT"}, {name: "write", path: "/w/a", data: "a, )\n"},
		{name: "pwrite64", path: "/w/a", data: "b", number: 3}, {name: "renameat", path: "/a", data: "/b"},
		{name: "ftruncate", path: "/w/a", number: 12},
	}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(call{})); diff != "" {
		t.Error(diff)
	}
}
