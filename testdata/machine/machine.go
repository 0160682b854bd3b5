//go:build linux

// Package machine boots disposable Debian machines for tests: systemd as PID 1
// over a copy-on-write view of this machine's own files, in namespaces of its own.
// Nothing that happens in one reaches the machine outside. It needs root and is
// used by tests only.
package machine

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/settle-cm/settle/testdata/executable"
	"github.com/settle-cm/settle/testdata/tier"
)

// shortIndex is a directory that index.sh has written, or "" for the host's index of apt.
var shortIndex = os.Getenv("SETTLE_MACHINE_INDEX")

const (
	bootLimit    = 60 * time.Second // for systemd to come up
	commandLimit = 10 * time.Minute // for one command in the machine; a busy one installs packages slowly
	pollPace     = 50 * time.Millisecond
)

//go:embed boot.sh
var bootScript []byte

// Machine is a running disposable machine.
type Machine struct {
	// Share is a directory outside that the machine sees as /share.
	Share string

	dir    string
	pid    int // of systemd, seen from outside
	group  []string
	holder *exec.Cmd
	net    string // the flag of unshare and nsenter for a network of its own, or ""
}

// Require skips the test unless system tests are turned on. It fails the test if they are on and cannot
// run here, because a run that has booted no machine must not look like one that has passed.
func Require(t testing.TB) {
	t.Helper()
	switch {
	case !tier.BootsMachines():
		t.Skipf("boots a machine: set %s=1", tier.SystemVariable)
	case os.Geteuid() != 0:
		t.Fatalf("boots a machine: %s=1 needs root: use sudo, or unset it", tier.SystemVariable)
	}
	for _, program := range []string{"unshare", "nsenter", "setpriv", "/lib/systemd/systemd"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Fatalf("boots a machine: %s is not installed: install util-linux and systemd, or unset %s", program, tier.SystemVariable)
		}
	}
}

// Start boots a machine that ends with the test.
func Start(t testing.TB) *Machine {
	t.Helper()
	return start(t, "")
}

func start(t testing.TB, net string) *Machine {
	t.Helper()
	Require(t)
	m, err := boot(net)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.stop)
	m.Shell(t, dropManTrigger)
	return m
}

// dropManTrigger shortens each install. After boot.sh, the trigger of man-db starts debconf only to do nothing.
const dropManTrigger = `if [ -e /var/lib/dpkg/triggers/File ]; then sed -i '/ man-db/d' /var/lib/dpkg/triggers/File; fi`

// StartWithSettle boots a machine that has this module's settle as /share/settle.
func StartWithSettle(t testing.TB) *Machine {
	t.Helper()
	return Start(t).addSettle(t)
}

// StartOffline is StartWithSettle for a machine whose network is only a loopback device of its
// own. Only such a machine may change a firewall, run containers, or listen on a fixed port.
func StartOffline(t testing.TB) *Machine {
	t.Helper()
	return start(t, "--net").addSettle(t)
}

func (m *Machine) addSettle(t testing.TB) *Machine {
	t.Helper()
	program, err := buildSettle()
	if err == nil {
		err = executable.Write(filepath.Join(m.Share, "settle"), program, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// buildSettle builds settle once for all machines of a test process.
var buildSettle = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "settle-build-")
	if err != nil {
		return nil, fmt.Errorf("build settle: %w", err)
	}
	defer os.RemoveAll(dir)
	if err := executable.Build(dir, "cmd/settle"); err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(dir, "settle"))
})

// Boot boots a machine for a program that is not a test. The caller has to call Stop.
func Boot() (*Machine, error) { return boot("") }

// BootOffline is Boot for a machine with a network of its own.
func BootOffline() (*Machine, error) { return boot("--net") }

// Online returns the machine for commands that use the host's network. They must only download.
func (m *Machine) Online() *Machine {
	online := *m
	online.net = ""
	return &online
}

// Stop ends a machine of Boot, or one of a test before that test ends.
func (m *Machine) Stop() { m.stop() }

// Command returns a command that runs in the machine.
func (m *Machine) Command(ctx context.Context, argv ...string) *exec.Cmd {
	return m.command(ctx, argv...)
}

func boot(net string) (*Machine, error) {
	dir, err := os.MkdirTemp("", "settle-machine-")
	if err != nil {
		return nil, fmt.Errorf("boot machine: %w", err)
	}
	return bootIn(dir, net)
}

func bootIn(dir, net string) (*Machine, error) {
	m := &Machine{dir: dir, Share: filepath.Join(dir, "share"), net: net}
	script := filepath.Join(dir, "boot.sh")
	if err := errors.Join(executable.Write(script, bootScript, 0o700), os.Mkdir(m.Share, 0o755)); err != nil {
		m.stop()
		return nil, fmt.Errorf("boot machine: %w", err)
	}
	if err := m.launch(); err != nil {
		m.stop()
		return nil, err
	}
	return m, nil
}

func (m *Machine) launch() error {
	var log bytes.Buffer
	// The shell enters the machine's own control group before it makes the namespace.
	m.holder = exec.Command("/bin/sh", "-c", `for g in $2; do echo $$ >"$g/cgroup.procs" || true; done
exec unshare $3 --mount --pid --fork --uts --ipc --cgroup --kill-child "$0" "$1" "$3"`, filepath.Join(m.dir, "boot.sh"), m.dir, strings.Join(m.makeGroups(), " "), m.net)
	m.holder.Env = append(os.Environ(), "INDEX="+shortIndex)
	m.holder.Stdout, m.holder.Stderr = &log, &log
	m.holder.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	if err := m.holder.Start(); err != nil {
		return fmt.Errorf("boot machine: %w", err)
	}
	if err := m.await(); err != nil {
		return fmt.Errorf("boot machine: %w: %s", err, log.String())
	}
	return nil
}

// makeGroups makes a control group for the machine in every hierarchy that
// systemd uses, and returns their directories.
func (m *Machine) makeGroups() []string {
	for _, parent := range []string{"/sys/fs/cgroup", "/sys/fs/cgroup/unified", "/sys/fs/cgroup/systemd"} {
		if _, err := os.Stat(filepath.Join(parent, "cgroup.procs")); err != nil {
			continue
		}
		group := filepath.Join(parent, filepath.Base(m.dir))
		if os.Mkdir(group, 0o755) == nil {
			m.group = append(m.group, group)
		}
	}
	return m.group
}

// await waits until systemd has started.
func (m *Machine) await() error {
	children := fmt.Sprintf("/proc/%d/task/%d/children", m.holder.Process.Pid, m.holder.Process.Pid)
	for end := time.Now().Add(bootLimit); time.Now().Before(end); time.Sleep(pollPace) {
		text, err := os.ReadFile(children)
		if err != nil {
			return errors.New("it ended while it started")
		}
		m.pid, err = strconv.Atoi(strings.TrimSpace(string(text)))
		if err != nil {
			continue
		}
		if name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", m.pid)); string(name) != "systemd\n" {
			continue
		}
		out, _ := m.command(context.Background(), "systemctl", "is-system-running").Output()
		if state := strings.TrimSpace(string(out)); state == "running" || state == "degraded" {
			return nil
		}
	}
	return fmt.Errorf("systemd did not start within %s", bootLimit)
}

// dropCapabilities keeps a command from setting the clock and loading modules: both are the host's.
// A command enters the machine from outside, so it does not inherit what boot.sh has dropped.
var dropCapabilities = strings.Fields("setpriv --bounding-set -sys_time,-sys_module --inh-caps -sys_time,-sys_module --")

func (m *Machine) command(ctx context.Context, argv ...string) *exec.Cmd {
	enter := []string{"-t", strconv.Itoa(m.pid), "-m", "-p", "-u", "-i", "-C", "-r", "-w", "--"}
	c := exec.CommandContext(ctx, "nsenter", slices.Concat(strings.Fields(m.net), enter, dropCapabilities, argv)...)
	c.WaitDelay = time.Second
	c.Env = []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "LC_ALL=C.UTF-8"}
	return c
}

// Run runs a command in the machine and returns its output (both streams) and
// exit code. A command that does not end within ten minutes fails the test.
func (m *Machine) Run(t testing.TB, argv ...string) (output string, code int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), commandLimit)
	defer cancel()
	text, err := m.command(ctx, argv...).CombinedOutput()
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		t.Fatalf("%q did not end within %s:\n%s", argv, commandLimit, text)
	case errors.As(err, &exit):
		return string(text), exit.ExitCode()
	case err != nil:
		t.Fatalf("%q: %v", argv, err)
	}
	return string(text), 0
}

// Shell runs a shell script in the machine and fails the test unless it exits 0.
func (m *Machine) Shell(t testing.TB, script string) string {
	t.Helper()
	output, code := m.Run(t, "/bin/sh", "-euc", script)
	if code != 0 {
		t.Fatalf("exit %d: %s\n%s", code, script, output)
	}
	return output
}

// RequirePackages reads apt's index unless it knows some packages, separated by blanks. It fails
// the test on a machine without a network.
func (m *Machine) RequirePackages(t testing.TB, names string) {
	t.Helper()
	if out, code := m.Run(t, "sh", "-c", aptInstall+"--simulate "+names+" >/dev/null 2>&1 || "+aptUpdate); code != 0 {
		t.Fatalf("installs packages: no Debian mirror can be reached:\n%s", out)
	}
}

// Install installs the Debian packages, separated by blanks, that the machine lacks. It fails the
// test when they cannot be downloaded.
func (m *Machine) Install(t testing.TB, names string) {
	t.Helper()
	if m.hasPackages(t, names) { // apt takes a second to find that out
		return
	}
	m.Download(t, names)
	if strings.Contains(names, "openssh-server") { // the package takes seconds to make a longer key
		m.Run(t, "ssh-keygen", "-qN", "", "-t", "rsa", "-b", "2048", "-f", "/etc/ssh/ssh_host_rsa_key")
	}
	m.Shell(t, "DEBIAN_FRONTEND=noninteractive "+aptInstall+"--no-download "+names)
	if strings.Contains(names, "openssh-server") { // sshd would spend a quarter of each start on checking this key
		m.Shell(t, "rm -f /etc/ssh/ssh_host_ecdsa_key*")
	}
}

func (m *Machine) hasPackages(t testing.TB, names string) bool {
	t.Helper()
	states, _ := m.Run(t, "sh", "-c", "dpkg-query -W -f='${Status},' "+names)
	return states == strings.Repeat("install ok installed,", len(strings.Fields(names)))
}

const aptInstall = "apt-get -qy -o Dpkg::Options::=--force-unsafe-io --no-install-recommends --no-upgrade install "

// aptUpdate reads the whole index. apt would keep a short one whose release has not changed.
const aptUpdate = "{ rm -f /var/lib/apt/lists/*_*; apt-get -q -o Acquire::Retries=3 --error-on=any update; }"

// Download puts packages into apt's cache, so that a machine without a network can install them.
func (m *Machine) Download(t testing.TB, names string) {
	t.Helper()
	download := aptInstall + "-o Acquire::Retries=3 --download-only " + names
	if _, code := m.Online().Run(t, "sh", "-c", download); code == 0 {
		return
	}
	if out, code := m.Online().Run(t, "sh", "-c", aptUpdate); code != 0 {
		t.Fatalf("installs packages: no Debian mirror can be reached:\n%s", out)
	}
	m.Online().Shell(t, download)
}

// Write writes a file in the shared directory and returns its path in the machine.
func (m *Machine) Write(t testing.TB, name, text string) string {
	t.Helper()
	if err := os.WriteFile(filepath.Join(m.Share, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return "/share/" + name
}

func (m *Machine) stop() {
	if m.pid > 0 {
		_ = syscall.Kill(m.pid, syscall.SIGKILL) // PID 1 of its namespace: all its processes end with it
	}
	if m.holder != nil && m.holder.Process != nil {
		_ = m.holder.Wait() // it was killed, or could not boot
		m.recordCPU()
	}
	m.pid = 0 // another process may have that number at the next call
	m.holder = nil
	m.removeGroups()
	_ = syscall.Unmount(filepath.Join(m.dir, "fs"), syscall.MNT_DETACH) // only a machine that can reboot has it mounted
	_ = os.RemoveAll(m.dir)
}

func (m *Machine) removeGroups() {
	for _, group := range m.group {
		for end := time.Now().Add(5 * time.Second); !removeGroup(group) && time.Now().Before(end); {
			time.Sleep(pollPace) // until its processes are reaped
		}
	}
	m.group = nil
}

// removeGroup removes a control group with all groups below it, and reports
// whether it is gone. Only directories can be removed there, the deepest first.
func removeGroup(group string) bool {
	entries, _ := os.ReadDir(group)
	for _, entry := range entries {
		if entry.IsDir() {
			removeGroup(filepath.Join(group, entry.Name()))
		}
	}
	return os.Remove(group) == nil
}
