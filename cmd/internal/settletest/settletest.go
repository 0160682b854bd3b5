// Package settletest supports tests that run settle from outside, as a process of
// its own. Only tests import it.
package settletest

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/executable"
)

// Update is the flag -update: tests that compare a text with a file rewrite the file.
var Update = flag.Bool("update", false, "rewrite the expected texts")

// NoSleepAtExit is the value of GORACE with which a program that has the race detector
// ends at once. By default it sleeps for a second before it exits with 0.
const NoSleepAtExit = "atexit_sleep_ms=0"

// Main is the TestMain of a package that runs settle. It builds the program once,
// puts it first on PATH, runs the tests of m and exits.
func Main(m *testing.M) { main(m, "bin") }

// MainWithRaceDetector does the same, with the race detector in the program when
// the tests are built with it, or with the tag settlerace. The program then takes three times as long.
func MainWithRaceDetector(m *testing.M) { main(m, raceFolder) }

// MainWithBoth builds both programs. RaceDir returns the folder of the one with the race
// detector.
func MainWithBoth(m *testing.M) { main(m, "bin", raceFolder) }

// MainWithFleet is Main with settle-fleet beside settle.
func MainWithFleet(m *testing.M) {
	programs = append(programs, "cmd/settle-fleet")
	Main(m)
}

var programs = []string{"cmd/settle"}

// UnlessShort is the TestMain of a package whose tests are all too slow for go test -short.
// Without that flag it calls main, such as Main.
func UnlessShort(m *testing.M, main func(*testing.M)) {
	flag.Parse()
	if !testing.Short() {
		main(m)
		return
	}
	// go test keeps the result only of a program that has called Run.
	_ = flag.Set("test.run", "^$") // the flag exists
	m.Run()
}

// RaceDir returns the folder of the program with the race detector. It is the folder
// of the plain program when the tests have neither the detector nor the tag settlerace.
func RaceDir() string { return raceDir }

var raceDir string

func main(m *testing.M, folders ...string) {
	flag.Parse()
	// go test cannot see the sources of the program that is built here, and would repeat an old
	// result after they changed. Without this log it keeps no result.
	_ = flag.Set("test.testlogfile", "") // the flag exists
	// These tests mostly wait for processes and timeouts, so more of them than there
	// are processors run at once. A -parallel on the command line wins.
	parallel := false
	flag.Visit(func(f *flag.Flag) { parallel = parallel || f.Name == "test.parallel" })
	if !parallel {
		_ = flag.Set("test.parallel", strconv.Itoa(3*runtime.GOMAXPROCS(0))) // the flag exists
	}
	os.Exit(mainCode(m, folders))
}

func mainCode(m *testing.M, folders []string) int {
	dir, err := tempDir()
	if err != nil {
		fmt.Fprintf(os.Stderr, "make a directory for the tests: %v\n", err)
		return 1
	}
	defer func() { _ = os.RemoveAll(dir) }() // a directory below TMPDIR
	for _, folder := range slices.Compact(folders) {
		err = errors.Join(err, build(filepath.Join(dir, folder), folder == "race"))
	}
	raceDir = filepath.Join(dir, raceFolder)
	if err := errors.Join(err, isolate(dir, folders[0])); err != nil {
		fmt.Fprintf(os.Stderr, "build settle for the tests: %v\n", err)
		return 1
	}
	code := m.Run()
	removePrivateDir(os.Getenv("HOME"))
	if left, err := os.ReadDir(os.Getenv("HOME")); code == 0 && (err != nil || len(left) > 0) {
		fmt.Fprintf(os.Stderr, "a test wrote into HOME, or removed it: %v %v\n", left, err)
		return 1
	}
	return code
}

// RunIsolated runs the tests of a package that applies manifests in its own process, and returns the exit code. It moves the
// private directory out of the user's home.
func RunIsolated(m *testing.M) int {
	dir, err := os.MkdirTemp("", "settletest")
	if err == nil {
		defer os.RemoveAll(dir)
		err = os.Setenv("XDG_STATE_HOME", dir)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "make a directory for the tests: %v\n", err)
		return 1
	}
	return m.Run()
}

// removePrivateDir removes the private directory from home. settle creates it if a test keeps its state in its project.
func removePrivateDir(home string) {
	_ = os.RemoveAll(filepath.Join(home, ".local/state/settle-private")) // the caller reports what is left
	_ = os.Remove(filepath.Join(home, ".local/state"))
	_ = os.Remove(filepath.Join(home, ".local"))
}

// tempDir returns a directory with home in it that other users can enter:
// some tests run settle as another user.
func tempDir() (string, error) {
	if os.Geteuid() == 0 && !open(os.TempDir()) {
		if err := os.Setenv("TMPDIR", "/tmp"); err != nil {
			return "", err
		}
	}
	dir, err := os.MkdirTemp("", "settletest")
	if err != nil {
		return "", err
	}
	return dir, errors.Join(os.Chmod(dir, 0o755), os.Mkdir(filepath.Join(dir, "home"), 0o700))
}

// open reports whether every user can enter a directory.
func open(dir string) bool {
	for {
		info, err := os.Stat(dir)
		if err != nil || info.Mode().Perm()&0o001 == 0 {
			return false
		}
		parent := filepath.Dir(dir)
		if parent == dir {
			return true
		}
		dir = parent
	}
}

// isolate puts the program first on PATH and gives the tests a home directory of
// their own, one locale and one time zone. Variables that change what settle does
// or prints are removed: a CI system or a person may have set them.
func isolate(dir, folder string) error {
	setUmask(0o022)
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		for _, prefix := range []string{"SETTLE_", "XDG_", "GITHUB_", "GITLAB_", "JENKINS_", "TEAMCITY_", "TF_BUILD", "CI", "CLICOLOR", "NO_COLOR", "LC_", "LANG", "TMUX"} {
			if strings.HasPrefix(name, prefix) {
				_ = os.Unsetenv(name) // the name comes from the environment
			}
		}
	}
	return errors.Join(
		os.Setenv("PATH", filepath.Join(dir, folder)+string(os.PathListSeparator)+os.Getenv("PATH")),
		os.Setenv("HOME", filepath.Join(dir, "home")),
		os.Setenv("XDG_CACHE_HOME", filepath.Join(dir, "cache")), // all tests share the digest of the program
		os.Setenv("LC_ALL", "C.UTF-8"),
		os.Setenv("TZ", "UTC"),
		os.Setenv("GORACE", NoSleepAtExit),
	)
}

// waitfor is a program for scripts, beside settle: no wait in them is without a bound.
const waitfor = `#!/bin/sh
end=$(($(date +%s) + 60))
until "$@"; do
  if [ "$(date +%s)" -ge $end ]; then
    echo "waitfor $*: it did not succeed within a minute" >&2
    exit 1
  fi
  sleep 0.01
done
`

// withtty is a program for scripts. It runs a command with standard error on the terminal that testscript's `ttyin` opens.
// testscript closes that terminal without reading it to the end, so `ttyout` can lack the last lines. withtty therefore
// writes more spaces than fit in the terminal's buffer: that write returns only after testscript has read the command's
// output. `ttyout` then ends in spaces.
const withtty = `#!/bin/sh
"$@" 2>/dev/tty
code=$?
printf '%262144s' '' >/dev/tty
exit $code
`

// build makes the folder dir with the program, waitfor and withtty in it.
func build(dir string, race bool) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, script := range map[string]string{"waitfor": waitfor, "withtty": withtty} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(script), 0o755); err != nil {
			return err
		}
	}
	buildProgram := executable.Build
	if race {
		buildProgram = executable.BuildWithRaceDetector
	}
	for _, program := range programs {
		if err := buildProgram(dir, program); err != nil {
			return err
		}
	}
	return nil
}
