//go:build unix

package provision_test

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// planWithHelper plans the provision resource and runs its helper program, as --ask-helpers does.
func (s *site) planWithHelper(properties string) *model.Result {
	s.Helper()
	return s.walkWith(engine.Preview, s.manifest(properties), true)
}

// expectText compares two strings, with DIR for the test's directory.
func (s *site) expectText(got, want string) {
	s.Helper()
	if got = strings.ReplaceAll(got, s.dir, "DIR"); got != want {
		s.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestShutdownReplyFailsUntilOnShutdownIsDeclared(t *testing.T) {
	s := newSite(t)
	s.answers(fixture(t, "06-shutdown"))
	for _, o := range []*model.Result{s.planWithHelper(""), s.apply("")} {
		s.want(o, model.Failed, "the helper requests a shutdown (node1.example.net was decommissioned), but nothing stops the server…")
	}
	s.want(s.apply("on_shutdown: cp reply.json stopped"), model.Shutdown, "…")
	if _, err := os.Stat(s.path("stopped")); err != nil {
		t.Errorf("on_shutdown has not run: %v", err)
	}
}

func TestFailuresOfTheCommandsAroundTheHelper(t *testing.T) {
	const upgrades = "features: [upgrades]\nversion_command: cat version\n"
	for _, row := range []struct{ name, reply, properties, want string }{
		{"on_shutdown is killed", "06-shutdown", "on_shutdown: [sh, -c, 'kill -KILL $$']", "on_shutdown sh -c 'kill -KILL $$': killed by SIGKILL"},
		{"on_shutdown is missing", "06-shutdown", "on_shutdown: ./gone", "on_shutdown ./gone: DIR/gone does not exist"},
		{"the upgrade breaks version_command", "09-upgrade", upgrades + "on_upgrade: rm version", "version_command cat version: exited 1"},
		{"inventory_command prints no object", "01-minimal", "inventory_command: echo 1", "inventory_command echo 1: the inventory is not one JSON object"},
		{"inventory_file is too large", "01-minimal", "inventory_file: large", "inventory_file: read DIR/large: it is larger than 16 MiB"},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := newSite(t)
			s.answers(fixture(t, row.reply))
			s.write("version", "0.30.0")
			if err := os.Truncate(s.write("large", ""), model.MaxReply+1); err != nil {
				t.Fatal(err)
			}
			o := s.apply(row.properties)
			reason, _, _ := strings.Cut(o.Reason, "; its standard error")
			s.expectText(o.Status.String()+": "+reason, "failed: "+row.want)
			s.expectText(s.tree(), "")
		})
	}
}

func TestSymlinkInPlaceOfTheConfigurationDirectory(t *testing.T) {
	for _, row := range []struct{ name, target, want string }{
		{"a symlink to a directory is followed", "real", "would_run: would be changed: server.conf written"},
		{"a symlink to a file is left alone", "real/file", "failed: DIR/etc is a link, not a directory"},
		{"a symlink into the state directory is refused", "state", "failed: DIR/etc/server.conf is in the state directory of settle: choose another place"},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := newSite(t)
			s.answers(minimal(""))
			s.write("real/file", "")
			if err := errors.Join(os.Mkdir(s.path("state"), 0o700), os.Symlink(row.target, s.path("etc"))); err != nil {
				t.Fatal(err)
			}
			o := s.planWithHelper("")
			s.expectText(o.Status.String()+": "+o.Reason, row.want)
		})
	}
}

func TestApplyRemovesTheTemporaryFileOfAKilledRun(t *testing.T) {
	s := newSite(t)
	s.answers(minimal(""))
	s.want(s.apply("pause_file: paused"), model.Changed, "server.conf written") // a missing pause file pauses nothing
	s.write("etc/.server.conf.settle-new", "half")
	o := s.apply("")
	if tree := s.tree(); o.Status == model.Failed || strings.Contains(tree, "settle-new") {
		t.Errorf("%s (%s), and the directory has\n%s", o.Status, o.Reason, tree)
	}
}

func TestDiffOfAReplyShowsANewFile(t *testing.T) {
	s := newSite(t)
	s.answers(minimal(`, "action_policies": {"new.policy": "N\n"}`))
	diff := strings.ReplaceAll(s.planWithHelper("").Diff, s.dir, "DIR")
	for _, want := range []string{"--- /dev/null\n+++ DIR/etc/policies/new.policy\n", "+N\n"} {
		if !strings.Contains(diff, want) {
			t.Errorf("the diff lacks %q:\n%s", want, diff)
		}
	}
}
