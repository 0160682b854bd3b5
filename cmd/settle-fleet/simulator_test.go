//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/agent"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/config"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/machine"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
)

// simulated is one machine of a large fleet in this process: the agent's real code, with a
// connection, a key and a state directory of its own, and a stand-in for settle.
type simulated struct {
	*agent.Agent
	settle *standIn
}

// newSimulatedWorld starts a server for so many machines. Their state is in memory: on one
// disk the syncs of 10,000 machines would be all that is measured.
func newSimulatedWorld(t *testing.T, jetstream string, n int) (*world, []*simulated) {
	t.Helper()
	w := newEmptyWorld(t)
	w.write("site/settle.yaml", "name: web\nresources: []\n")
	parent := "/dev/shm"
	if _, err := os.Stat(parent); err != nil {
		parent = ""
	}
	dir, err := os.MkdirTemp(parent, "settle-fleet-simulator-*")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) }) // memory that the next test does not need
	machines := make([]*simulated, n)
	var joined strings.Builder
	for i := range machines {
		name := fmt.Sprintf("web%d.example.com", i)
		seed, public, err := bus.NewKey()
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&joined, "%s %s\n", name, public)
		machines[i] = simulate(t, w, filepath.Join(dir, name), name, seed)
	}
	w.begin(jetstream, joined.String())
	return w, machines
}

func simulate(t *testing.T, w *world, dir, name string, seed []byte) *simulated {
	t.Helper()
	c := &config.Config{
		Fleet: "demo", Machine: name, Releases: []config.Release{{Name: "web", From: "nats"}}, NATS: filepath.Join(dir, "nats.json"),
		Labels: map[string]string{"role": "web"}, Interval: time.Hour, FetchSpread: 2 * time.Minute, Mode: "apply",
		Signers: w.path("allowed_signers"), State: filepath.Join(dir, "agent"),
	}
	state, identity, err := machine.Open(c.State)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "machine.nk"), seed, 0o600)
	}
	if err == nil {
		err = os.WriteFile(c.NATS, fmt.Appendf(nil, `{"url": "nats://127.0.0.1:%d", "nkey": "machine.nk"}`, w.port), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	settle := &standIn{}
	return &simulated{&agent.Agent{
		Config: c, State: state, Identity: identity, Settle: settle, Sources: map[string]source.Source{}, Labels: c.Labels,
		Version: version, Log: &logger{out: io.Discard}, Now: time.Now,
	}, settle}
}

// standIn answers as settle does. It keeps its journal in memory and changes nothing.
type standIn struct {
	fail func(release string) bool   // nil: every run succeeds
	ran  func(release string, r int) // called with the exit code of each run; may be nil

	mu      sync.Mutex
	release string // of the last run
	runs    []runner.Run
}

func (s *standIn) Version(context.Context) (string, error)         { return version, nil }
func (s *standIn) Validate(context.Context, runner.Manifest) error { return nil }

func (s *standIn) JournalName(context.Context, runner.Manifest) string { return "web" }

func (s *standIn) Walk(_ context.Context, mode string, _ runner.Manifest, _ string, flags ...string) (int, *runner.Report, error) {
	if mode == "plan" {
		one := runner.Outcome{ID: "file#page", Status: "would_run", Action: "change", Reason: "content (the manifest changed)"}
		return 0, &runner.Report{Resources: []runner.Outcome{one}}, nil
	}
	_, release, _ := strings.Cut(flags[slices.Index(flags, "--label")+1], "=")
	s.mu.Lock()
	defer s.mu.Unlock()
	code, summary := 0, runner.Summary{"total": 1, "stable": 1}
	if release != s.release {
		summary = runner.Summary{"total": 1, "changed": 1}
	}
	var resources []runner.Outcome
	if s.fail != nil && s.fail(release) {
		code, summary = 1, runner.Summary{"total": 1, "failed": 1}
		resources = []runner.Outcome{{ID: "exec#migrate", Status: "failed", Reason: "exit 3"}}
	}
	s.release = release
	run := runner.Run{Run: fmt.Sprintf("run%d", len(s.runs)+1), Started: time.Now(), ExitCode: &code, Summary: summary}
	s.runs = append(s.runs, run)
	if s.ran != nil {
		s.ran(release, code)
	}
	return code, &runner.Report{Run: run.Run, Started: run.Started, ExitCode: code, Summary: summary, Resources: resources}, nil
}

func (s *standIn) History(_ context.Context, _ runner.Manifest, since string) ([]runner.Run, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := slices.IndexFunc(s.runs, func(r runner.Run) bool { return r.Run == since })
	return slices.Clone(s.runs[at+1:]), nil
}

// reportSize is the size of a usual report of settle.
const reportSize = 4 << 10

func (s *standIn) Show(_ context.Context, _ runner.Manifest, run string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := slices.IndexFunc(s.runs, func(r runner.Run) bool { return r.Run == run })
	if at < 0 {
		return nil, runner.ErrNoRun
	}
	report := map[string]any{"run": run, "started": s.runs[at].Started, "exit_code": *s.runs[at].ExitCode, "summary": s.runs[at].Summary, "notes": strings.Repeat("x", reportSize)}
	return json.Marshal(report)
}
