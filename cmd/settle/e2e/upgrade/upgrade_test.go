//go:build linux

// Package upgrade opens what the releases of settle stored, as testdata/releases/make recorded it.
package upgrade

import (
	"encoding/json"
	"errors"
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/cmd/internal/settletest"
	"github.com/settle-cm/settle/testdata/tier"
)

const top = "../../../.." // of the repository, seen from here

func TestMain(m *testing.M) {
	flag.Parse()
	if tier.RunsLong() {
		settletest.UnlessShort(m, settletest.MainWithFleet)
	} else {
		settletest.UnlessShort(m, settletest.Main)
	}
}

// site is a directory that a release left behind. Programs see it as /mnt, as the release did.
type site struct {
	*testing.T
	release, dir string
}

// eachRelease runs a test on a copy of what each release stored, after the cause of its failures is repaired.
// The usual tier opens only the last release.
func eachRelease(t *testing.T, test func(s site)) {
	t.Helper()
	t.Parallel()
	if out, err := exec.Command("unshare", "--map-root-user", "--mount", "mount", "--bind", t.TempDir(), "/mnt").CombinedOutput(); err != nil {
		t.Skipf("needs a mount namespace: %v: %s", err, out)
	}
	archives, err := filepath.Glob(filepath.Join(top, "testdata", "releases", "*.tar.gz"))
	if err != nil || len(archives) < 2 {
		t.Fatalf("the releases are %q: %v", archives, err)
	}
	for _, archive := range archives {
		release := strings.TrimSuffix(filepath.Base(archive), ".tar.gz")
		if !tier.RunsLong() && !isLastRelease(t, release) {
			continue
		}
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			s := site{t, release, t.TempDir()}
			if out, err := exec.Command("tar", "-xpzf", archive, "--no-same-owner", "-C", s.dir).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			s.run(0, "touch repaired")
			test(s)
			s.checkStateIsKnown()
		})
	}
}

// eachReleaseWith is eachRelease for the recordings that have a folder or file.
func eachReleaseWith(t *testing.T, name string, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has(name) {
			s.Skip("this recording lacks " + name)
		}
		test(s)
	})
}

// isLastRelease reports whether .ci/release names a release.
func isLastRelease(t *testing.T, release string) bool {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(top, ".ci", "release"))
	if err != nil {
		t.Fatal(err)
	}
	return strings.Contains(string(text), "\nrelease="+release)
}

// run runs a command line, which has to end with an exit code, and returns its output.
func (s site) run(want int, line string) string {
	s.Helper()
	c := exec.Command("unshare", "--map-root-user", "--mount", "sh", "-c", `mount --bind "$0" /mnt && cd /mnt && `+line, s.dir)
	c.Env = append(os.Environ(), "SETTLE_STATE_DIR=/mnt/state", "XDG_STATE_HOME="+s.locateStateHome())
	out, err := c.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
		s.Fatal(err)
	}
	if code := c.ProcessState.ExitCode(); code != want {
		s.Fatalf("%s: exit %d, want %d:\n%s", line, code, want, out)
	}
	return string(out)
}

// locateStateHome returns the parent of the private directory, which is recorded since 0.12. Each earlier site gets an empty
// parent, because all sites have the same path, and would otherwise share a private directory.
func (s site) locateStateHome() string {
	if s.has("home/state") {
		return "/mnt/home/state"
	}
	return s.dir + ".home"
}

func (s site) wantOutput(line, want string) {
	s.Helper()
	if got := s.run(0, line); got != want {
		s.Errorf("%s prints %q, want %q", line, got, want)
	}
}

// wantMention is run for a command line whose output has to contain text.
func (s site) wantMention(code int, line, text string) {
	s.Helper()
	if out := s.run(code, line); !strings.Contains(out, text) {
		s.Errorf("the output of %s lacks %q:\n%s", line, text, out)
	}
}

func (s site) has(name string) bool {
	_, err := os.Stat(filepath.Join(s.dir, name))
	return err == nil
}

// changeTimes returns when each entry outside of the state was last changed in any way.
func (s site) changeTimes() map[string]syscall.Timespec {
	s.Helper()
	times := map[string]syscall.Timespec{}
	err := filepath.Walk(s.dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		if info.Name() == "state" {
			return filepath.SkipDir
		}
		if stat, ok := info.Sys().(*syscall.Stat_t); ok {
			times[path] = stat.Ctim
		}
		return nil
	})
	if err != nil {
		s.Fatal(err)
	}
	return times
}

func TestNothingConvergedChanges(t *testing.T) {
	eachRelease(t, func(s site) {
		if s.has("archives.yaml") {
			s.writeEdition("archives.yaml")
		}
		before := s.changeTimes()
		strict := "--strict"
		if os.Geteuid() != 0 {
			strict = "" // in the namespace of a user, root does not own /usr, and settle warns of the helper there
		}
		s.run(0, "settle apply "+strict+" --detailed-exitcode files.yaml")
		if s.has("archives.yaml") {
			s.run(0, "settle plan --strict --detailed-exitcode archives.yaml")
			s.run(0, "settle apply --strict --detailed-exitcode archives.yaml")
		}
		if diff := cmp.Diff(before, s.changeTimes()); diff != "" {
			s.Errorf("entries were changed:\n%s", diff)
		}
	})
}

func TestTheLastStateOfAFileIsKnown(t *testing.T) {
	eachRelease(t, func(s site) {
		if out := s.run(0, "echo edited >out/app.conf && settle plan files.yaml"); !strings.Contains(out, "changed outside") {
			s.Errorf("the plan does not know that the file was edited:\n%s", out)
		}
	})
}

func TestEachOwedRefreshIsDeliveredOnce(t *testing.T) {
	eachRelease(t, func(s site) {
		for manifest, want := range map[string]string{"owed": "reloaded\nannounced\n", "killed": "unpacked\nrestarted\n"} {
			s.run(2, "settle apply --detailed-exitcode "+manifest+".yaml")
			s.run(0, "settle apply --detailed-exitcode "+manifest+".yaml")
			s.wantOutput("cat "+manifest+".log", want)
		}
	})
}

func TestTheHistoryIsWhole(t *testing.T) {
	type run struct {
		Run, Started string
		Summary      struct{ Total, Changed, Stable int }
	}
	eachRelease(t, func(s site) {
		read := func(line string) []run {
			var history struct{ Runs []run }
			if err := json.Unmarshal([]byte(s.run(0, line)), &history); err != nil {
				s.Fatal(err)
			}
			return history.Runs
		}
		stored := read("cat history.json")
		s.run(0, "settle apply files.yaml")
		if diff := cmp.Diff(stored, read("settle history files.yaml -o json")[1:]); diff != "" || len(stored) != 2 {
			s.Fatalf("the history of %d runs differs:\n%s", len(stored), diff)
		}
		for _, format := range []string{"text", "json", "html"} {
			if out := s.run(0, "settle show -o "+format+" "+stored[1].Run+" files.yaml"); !strings.Contains(out, "provision#web1") {
				s.Errorf("the report of the first run lacks a resource:\n%s", out)
			}
		}
	})
}

func TestAMachineOfAFleetGoesOn(t *testing.T) {
	tier.RequireLong(t, "it needs a build of settle-fleet")
	eachRelease(t, func(s site) {
		if !s.has("fleet") {
			s.Skip("this release has no fleet")
		}
		identity := s.run(0, "cat fleet/agent/machine.json")
		const agent = "settle-fleet agent --once --config fleet/fleet.yaml"
		code, outcome := 69, stopMessage // the release lacks the key edition
		summaries := []string{"1 changed, 1 unchanged", "0 changed, 2 unchanged"}
		if s.hasPresentRules() {
			code, outcome = 0, summaries[0]
			summaries = summaries[1:]
		}
		if out := s.run(code, agent); !strings.Contains(out, "release=web@1") || strings.Contains(out, "accepted") || !strings.Contains(out, outcome) {
			s.Errorf("the agent does not go on with its release:\n%s", out)
		}
		s.writeEdition("fleet/web/settle.yaml")
		s.run(0, `ssh-keygen -q -t ed25519 -N '' -C '' -f key && echo "next@example.com $(cat key.pub)" >>allowed_signers`)
		s.run(0, "settle-fleet publish fleet/web --name web --fleet demo --to fleet/releases --sign key --signers allowed_signers")
		for _, summary := range summaries {
			if out := s.run(0, agent); !strings.Contains(out, "release=web@2 state=ok") || !strings.Contains(out, summary) {
				s.Errorf("the agent does not deliver the owed refresh once:\n%s", out)
			}
		}
		s.wantOutput("cat fleet.log", "reloaded\n")
		s.wantOutput("cat fleet/agent/machine.json", identity)
	})
}
