package engine_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/testdata/tier"
)

// randomPairs is a random manifest, and an observer of its commands that does not use the loader's view of the pairs.
type randomPairs struct {
	commands []string
	names    []string
	depends  map[string]map[string]bool // by name, all dependencies as written, also indirect ones
	closerOf map[string]string          // by opener

	isOpen     map[string]bool // by opener: it has started, and its closer has not succeeded since
	isUntried  map[string]bool // by opener: it has started in this run, and its closer has not started since
	violations []string
}

func newRandomPairs(rng *rand.Rand) *randomPairs {
	g := &randomPairs{depends: map[string]map[string]bool{}, closerOf: map[string]string{}, isOpen: map[string]bool{}}
	var open []string
	for left := 3 + rng.IntN(10); left > 0 || len(open) > 0; left-- {
		switch kind := rng.IntN(4); {
		case len(open) > 0 && (left <= 0 || kind == 0):
			at := rng.IntN(len(open))
			g.closerOf[open[at]] = g.add(rng, rng.IntN(4)/3, "closes: #"+open[at], open[at])
			g.moveBelow(open[at])
			open = slices.Delete(open, at, at+1)
		case kind == 1 || len(g.names) == 0:
			opener := g.add(rng, rng.IntN(2), "tags: opener", "")
			g.add(rng, rng.IntN(3), "refreshonly: true, subscribe: #"+opener, opener)
			open = append(open, opener)
		case rng.IntN(4) == 0:
			on := g.names[rng.IntN(len(g.names))]
			g.add(rng, rng.IntN(3), "refreshonly: true, subscribe: #"+on, on)
		default:
			g.add(rng, 1+rng.IntN(3), fmt.Sprint("creates: c", len(g.names)), "")
		}
	}
	return g
}

// add adds a command that requires some earlier commands. on is the dependency that properties names, or "".
func (g *randomPairs) add(rng *rand.Rand, required int, properties, on string) (name string) {
	name = fmt.Sprint("c", len(g.names))
	all := []string{on}
	for range min(required, len(g.names)) {
		all = append(all, g.names[rng.IntN(len(g.names))])
	}
	if len(all) > 1 {
		properties += ", require: [#" + strings.Join(all[1:], ", #") + "]"
	}
	g.depends[name] = map[string]bool{}
	for _, on := range all {
		g.depends[name][on] = true
		maps.Copy(g.depends[name], g.depends[on])
	}
	g.names, g.commands = append(g.names, name), append(g.commands, name+": {"+properties+"}")
	return name
}

// moveBelow writes the last command directly below its opener, because the loader refuses an unconnected command between them.
func (g *randomPairs) moveBelow(opener string) {
	last := len(g.commands) - 1
	at := slices.IndexFunc(g.commands, func(command string) bool { return strings.HasPrefix(command, opener+":") })
	g.commands = slices.Insert(g.commands[:last], at+1, g.commands[last])
}

// observe checks the start of a command. Closers are exempt, because an owed closer also runs if its outer opener fails.
func (g *randomPairs) observe(name string, succeeds bool) {
	isCloser := slices.Contains(slices.Collect(maps.Values(g.closerOf)), name)
	for opener, closer := range g.closerOf {
		switch {
		case name == opener && g.isOpen[opener]:
			g.violations = append(g.violations, name+" opens twice")
		case name == opener:
			g.isOpen[opener], g.isUntried[opener] = true, true
		case name == closer:
			g.isOpen[opener] = g.isOpen[opener] && !succeeds
			delete(g.isUntried, opener)
		case !isCloser && g.isInside(name, opener) && !g.isUntried[opener]:
			g.violations = append(g.violations, name+" runs while "+opener+" is closed")
		}
	}
}

// isInside reports whether a command depends on the opener, and not on its closer. It depends on the closer too if it
// depends on another opener whose closer does.
func (g *randomPairs) isInside(name, opener string) bool {
	reached := map[string]bool{}
	for open := []string{name}; len(open) > 0; open = open[1:] {
		if on := open[0]; !reached[on] {
			reached[on] = true
			open = slices.AppendSeq(slices.AppendSeq(open, maps.Keys(g.depends[on])), maps.Keys(g.depends[g.closerOf[on]]))
		}
	}
	return g.depends[name][opener] && !reached[g.closerOf[opener]]
}

// applyWithFaults runs one apply in which any command may fail, be interrupted, or lose power.
func (g *randomPairs) applyWithFaults(ctx context.Context, rng *rand.Rand, s *site, m *model.Manifest) {
	ctx, signal := context.WithCancel(ctx)
	defer signal()
	var restore func()
	g.isUntried = map[string]bool{}
	s.onRun = func(name string) error {
		fault := rng.IntN(20)
		if restore != nil {
			return errScripted
		}
		g.observe(name, fault > 3)
		switch {
		case fault == 0:
			restore = s.snapshot(func(unsynced int) int { return rng.IntN(unsynced + 1) })
		case fault == 1:
			signal()
		case fault > 3:
			return nil
		}
		return errScripted
	}
	s.walk(ctx, m, engine.Options{Jobs: 1 + rng.IntN(3), FailFast: rng.IntN(3) == 0, Grace: time.Hour})
	if restore != nil {
		restore()
	} else if len(g.isUntried) > 0 {
		g.violations = append(g.violations, fmt.Sprint("no closer has followed ", g.isUntried))
	}
	for opener, isOpen := range g.isOpen {
		if isOpen && !slices.Contains(s.listCleanups(), g.closerOf[opener]) {
			g.violations = append(g.violations, opener+" is open, and no cleanup is owed")
		}
	}
}

// converge checks that an apply without faults follows its plan and closes everything, and that the next runs nothing.
func (g *randomPairs) converge(ctx context.Context, s *site, m *model.Manifest) {
	s.onRun = func(name string) error {
		g.observe(name, true)
		return nil
	}
	planned := s.walk(ctx, m, engine.Options{Act: engine.Preview})
	for n, o := range s.walk(ctx, m, engine.Options{}) {
		if was := planned[n].Status; o.Blocks() || was != model.MayRun && (was == model.Stable) == o.Acted {
			g.violations = append(g.violations, fmt.Sprintf("%s was planned as %s, and is %s: %s", o.ID, was, o.Status, o.Reason))
		}
	}
	before := len(s.ran)
	s.walk(ctx, m, engine.Options{Jobs: 3})
	if len(s.ran) > before || slices.Contains(slices.Collect(maps.Values(g.isOpen)), true) {
		g.violations = append(g.violations, fmt.Sprint("not converged: ran ", s.ran[before:], ", open ", g.isOpen))
	}
}

func TestRandomPairsAreAlwaysClosed(t *testing.T) {
	t.Parallel()
	seeds, valid := tier.Choose(300, 3000), 0
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(uint64(seed), 1))
		g, s := newRandomPairs(rng), newSite()
		m, problems := s.load(strings.Join(g.commands, "; "))
		if m == nil {
			if !strings.Contains(problems[0].Message, "of another pair") {
				t.Fatalf("seed %d: %v", seed, problems)
			}
			continue
		}
		valid++
		for range 4 {
			g.applyWithFaults(t.Context(), rng, s, m)
			delete(s.paths, g.names[rng.IntN(len(g.names))])
			s.ran = append(s.ran, "|")
		}
		if g.converge(t.Context(), s, m); g.violations != nil {
			t.Fatalf("seed %d: %q\n%s\nran %v", seed, g.violations, strings.Join(g.commands, "\n"), s.ran)
		}
	}
	if valid < seeds*3/4 {
		t.Errorf("only %d of %d manifests were valid", valid, seeds)
	}
}
