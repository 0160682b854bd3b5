package engine_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/resources/exec"
)

// site is a machine in memory for commands that come from the real loader. A command that succeeds creates the path with
// its own name, and a closer deletes its opener's path. A guard is a path too, and exits 0 if that exists.
type site struct {
	mu      sync.Mutex
	paths   map[string]bool
	ran     []string
	journal *tape
	// onRun is called under mu at the start of each command, and returns how it ends.
	onRun func(name string) error
}

type siteCommand struct {
	site    *site
	name    string
	guards  model.Guards
	removes string
}

func newSite() *site { return &site{paths: map[string]bool{}, journal: &tape{}} }

func (s *site) has(path string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.paths[path]
}

// load loads commands that are separated by semicolons, such as "a: {}; b: {require: #a}". # stands for exec#.
func (s *site) load(commands string) (*model.Manifest, model.Problems) {
	typ := exec.Type(exec.Options{})
	typ.Decode = func(b *model.Body) model.Spec {
		c := &siteCommand{site: s, name: b.Name, guards: model.Guards{Creates: b.Texts("creates"), RefreshOnly: b.Bool("refreshonly")}}
		for _, path := range b.Texts("onlyif") {
			c.guards.Commands = append(c.guards.Commands, model.Guard{Property: "onlyif", Command: path})
		}
		b.Hooks.CheckAhead = model.AheadAsCommand
		_, c.removes, _ = strings.Cut(strings.Join(b.Texts("closes"), ""), "#")
		return c
	}
	text := "- exec:\n  - " + strings.NewReplacer("; ", "\n  - ", "#", "exec#").Replace(commands)
	m, problems, _ := manifests.Load(manifests.Source{Path: "site.yaml", Dir: "/", Bytes: []byte(text)}, []model.Type{typ})
	return m, problems
}

// walk runs the engine with the state in the site's journal.
func (s *site) walk(ctx context.Context, m *model.Manifest, opts engine.Options) []model.Result {
	opts.Journal, opts.Now, opts.RemembersState = s.journal, clock, true
	if opts.Act == nil {
		opts.Act = engine.Apply
	} else {
		opts.Journal = engine.NoJournal{}
	}
	s.journal.facts = append(s.journal.facts, model.Record{Kind: model.RecordRun})
	results, _ := engine.Run(ctx, &model.Plan{Manifest: m, Memory: model.Replay(s.journal.facts), Run: "r"}, opts)
	return results
}

// listCleanups returns the names of the owed closers.
func (s *site) listCleanups() (names []string) {
	for _, owed := range model.Replay(s.journal.facts).Owed {
		if owed.IsCleanup {
			names = append(names, strings.TrimPrefix(owed.ID, "exec#"))
		}
	}
	return names
}

// snapshot returns a function that puts the site back to this moment, as after a power loss. keep chooses how many of the
// unsynced records survive. The caller holds mu.
func (s *site) snapshot(keep func(unsynced int) int) (restore func()) {
	s.journal.mu.Lock()
	defer s.journal.mu.Unlock()
	n := s.journal.durable + keep(len(s.journal.facts)-s.journal.durable)
	paths, ran, records := maps.Clone(s.paths), slices.Clone(s.ran), slices.Clone(s.journal.facts[:n])
	return func() { s.paths, s.ran, s.journal = paths, ran, &tape{facts: records, durable: n} }
}

func (c *siteCommand) About() model.About { return model.About{Journaled: true} }

func (c *siteCommand) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	guards := c.guards
	guards.Exists = func(path string) (bool, error) { return c.site.has(path), nil }
	guards.RunGuard = func(_ context.Context, g model.Guard) (int, error) {
		if c.site.has(g.Command) {
			return 0, nil
		}
		return 1, nil
	}
	return guards.Decide(ctx, ask)
}

func (c *siteCommand) Run(ctx context.Context, _ model.Stage) (model.Effect, error) {
	c.site.mu.Lock()
	defer c.site.mu.Unlock()
	if ctx.Err() != nil {
		return model.Effect{}, ctx.Err()
	}
	c.site.ran = append(c.site.ran, c.name)
	err := c.site.onRun(c.name)
	if err == nil {
		c.site.paths[c.name] = true
		delete(c.site.paths, c.removes)
	}
	return model.Effect{Began: true}, err
}
