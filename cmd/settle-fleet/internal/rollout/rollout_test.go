package rollout

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/testdata/tier"
)

var start = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)

func example(waves ...string) *release.Rollout {
	return &release.Rollout{
		Schema: release.RolloutSchema, Fleet: "prod", N: 1, Name: "web", Version: 17, Before: 16, Salt: "web@17",
		Waves: waves, MaxFailures: "0", MinAnswers: 1, Wait: "15m", Soak: "0s", State: release.Running,
	}
}

func fleet(n int) []Machine {
	var all []Machine
	for i := range n {
		all = append(all, Machine{Name: fmt.Sprintf("web%d", i), Told: start, Seen: start, Status: status.Release{Version: 16, State: status.OK, Good: start.Add(-time.Hour)}})
	}
	return all
}

// take makes the machines that a rollout is open to have its version, in a state.
func take(r *release.Rollout, machines []Machine, state string, at time.Time) {
	for i := range machines {
		if m := &machines[i]; r.IsOpen(m.Name, m.Labels) && m.Status.Version != r.Version {
			m.Status = status.Release{Version: r.Version, State: state, Good: at}
			m.Told, m.Seen = at, at
		}
	}
}

// rerun has machines run again, with the result that they have.
func rerun(machines []Machine, at time.Time) {
	for i := range machines {
		machines[i].Status.Run, machines[i].Told, machines[i].Seen = &status.Run{Started: at}, at, at
	}
}

func TestWavesThatAddNoMachineAreDropped(t *testing.T) {
	t.Parallel()
	for n, want := range map[int]string{0: "[1 10% 50% 100%]", 1: "[1 100%]", 3: "[1 50% 100%]", 30: "[1 10% 50% 100%]"} {
		if got := fmt.Sprint(DropEmptyWaves(example("1", "10%", "50%", "100%"), fleet(n))); got != want {
			t.Errorf("%d machines have the waves %s, want %s", n, got, want)
		}
	}
}

func TestWavesOpenToTheirShare(t *testing.T) {
	t.Parallel()
	r := example("1", "10%", "50%", "100%")
	machines := fleet(37)
	now := start
	for wave, want := range []int{1, 4, 19, 37} {
		next, why := Advance(r, machines, now, now)
		if next == nil || next.Wave != wave+1 || next.N != r.N+1 {
			t.Fatalf("wave %d: %v, %s", wave+1, next, why)
		}
		r = next
		open := 0
		for _, m := range machines {
			if r.IsOpen(m.Name, nil) {
				open++
			}
		}
		if open != want {
			t.Errorf("wave %d is open to %d machines, want %d", wave+1, open, want)
		}
		if next, why := Advance(r, machines, now, now.Add(time.Minute)); next != nil {
			t.Fatalf("it goes on without answers: %s", why)
		}
		now = now.Add(time.Minute)
		take(r, machines, status.OK, now)
	}
	if next, why := Advance(r, machines, now, now); next == nil || next.State != release.Done {
		t.Errorf("%v, %s", next, why)
	}
}

func TestAWaveWithoutMachinesOpensToOneThatReturns(t *testing.T) {
	t.Parallel()
	machines := fleet(3)
	for i := range machines {
		machines[i].Silent = true
	}
	r := OpenWave(example("1", "100%"), machines)
	if next, why := Advance(r, machines, start, start); next != nil {
		t.Fatalf("without a machine: %s", why)
	}
	machines[1].Silent = false
	next, why := Advance(r, machines, start, start)
	if next == nil || next.Wave != 1 || next.N != r.N+1 || !next.IsOpen(machines[1].Name, nil) || next.Open == release.EverythingOpen {
		t.Fatalf("%v, %s", next, why)
	}
	if next, why := Advance(next, machines, start, start); next != nil {
		t.Errorf("it goes on without an answer: %s", why)
	}
}

func TestAdvance(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*release.Rollout, []Machine)
		after  time.Duration
		state  string // "" when it has to wait
		why    string
	}{
		"a failure":            {func(r *release.Rollout, m []Machine) { m[3].Status.State = status.Failed }, time.Minute, release.Halted, "1 of 10 machines failed: web3"},
		"an allowed failure":   {func(r *release.Rollout, m []Machine) { r.MaxFailures = "1"; m[3].Status.State = status.Failed }, time.Minute, release.Done, "all waves are done"},
		"and the time is over": {func(r *release.Rollout, m []Machine) { r.MaxFailures = "10%"; m[3].Status.State = status.Failed }, time.Hour, release.Done, "all waves are done"},
		"an allowed failure and a slow machine": {func(r *release.Rollout, m []Machine) {
			r.MaxFailures, m[3].Status.State, m[4].Status.Version = "1", status.Failed, 16
		}, time.Hour, release.Done, "all waves are done"},
		"nothing but allowed failures": {func(r *release.Rollout, m []Machine) {
			r.MaxFailures, r.Selector, m[3].Status.State = "1", "web3", status.Failed
		}, time.Minute, release.Halted, "the release has succeeded on no machine: it failed on web3"},
		"too few answers": {func(r *release.Rollout, m []Machine) {
			r.MinAnswers = 5
			for i := range m {
				m[i].Status = status.Release{Version: 16, State: status.OK}
			}
			m[0].Status = status.Release{Version: 17, State: status.Failed}
		}, time.Minute, "", "wave 1: 0 done, 0 soaking, 1 failed, 9 waiting, 0 absent"},
		"fewer machines than answers": {func(r *release.Rollout, m []Machine) { r.MinAnswers = 50; m[3].Status.State = status.Failed }, time.Minute, release.Halted, "1 of 10 machines failed: web3"},
		"refused": {func(r *release.Rollout, m []Machine) {
			m[2].Status = status.Release{Version: 16, State: status.OK, Refused: &status.Refused{Version: 17}}
		}, time.Minute, release.Halted, "1 of 10 machines failed: web2"},
		"refused an earlier rollout": {func(r *release.Rollout, m []Machine) {
			m[2].Status = status.Release{Version: 16, State: status.OK, Refused: &status.Refused{N: r.N - 1}}
		}, time.Minute, "", "wave 1: 9 done, 0 soaking, 0 failed, 1 waiting, 0 absent"},
		"blocked": {func(r *release.Rollout, m []Machine) { m[2].Status.State = status.Blocked }, time.Minute, "", "wave 1: 9 done, 0 soaking, 0 failed, 1 waiting, 0 absent"},
		"paused":  {func(r *release.Rollout, m []Machine) { m[2].Status.State = status.Paused }, time.Minute, "", "wave 1: 9 done, 0 soaking, 0 failed, 1 waiting, 0 absent"},
		"silent":  {func(r *release.Rollout, m []Machine) { m[2].Silent = true; m[2].Status.Version = 16 }, time.Minute, release.Done, "all waves are done"},
		"all silent": {func(r *release.Rollout, m []Machine) {
			for i := range m {
				m[i].Silent, m[i].Away = true, true
			}
		}, time.Minute, "", "wave 1: 0 done, 0 soaking, 0 failed, 0 waiting, 10 absent"},
		"a silent canary": {func(r *release.Rollout, m []Machine) {
			r.Waves, r.First, r.Open, m[2].Silent, m[2].Status.Version = []string{FirstWave, "100%"}, []string{"web2"}, 0, true, 16
		}, time.Hour, release.Halted, "after 15m no machine of wave 1 has answered: web2"},
		"and it is not waited for": {func(r *release.Rollout, m []Machine) {
			r.Waves, r.First, r.Open, m[2].Silent, m[2].Status.Version = []string{FirstWave, "100%"}, []string{"web2"}, 0, true, 16
		}, time.Second, release.Halted, "the machines of --first are down, and nothing else would test the release: web2"},
		"soaking":                     {func(r *release.Rollout, m []Machine) { r.Soak = "10m" }, time.Minute, "", "wave 1: 0 done, 10 soaking, 0 failed, 0 waiting, 0 absent"},
		"soaked, and not run again":   {func(r *release.Rollout, m []Machine) { r.Soak = "10m" }, 20 * time.Minute, "", "wave 1: 0 done, 10 soaking, 0 failed, 0 waiting, 0 absent"},
		"run again too early":         {func(r *release.Rollout, m []Machine) { r.Soak = "10m"; rerun(m, start.Add(9*time.Minute)) }, 11 * time.Minute, "", "wave 1: 0 done, 10 soaking, 0 failed, 0 waiting, 0 absent"},
		"soaked":                      {func(r *release.Rollout, m []Machine) { r.Soak = "10m"; rerun(m, start.Add(10*time.Minute)) }, 10 * time.Minute, release.Done, "all waves are done"},
		"one is never run again":      {func(r *release.Rollout, m []Machine) { r.Soak = "10m"; rerun(m[1:], start.Add(10*time.Minute)) }, time.Hour, release.Halted, "web0 did not run again within 15m after the soak"},
		"a soak longer than the wait": {func(r *release.Rollout, m []Machine) { r.Soak, m[1].Status.Version = "1h", 16 }, 20 * time.Minute, "", "wave 1: 0 done, 9 soaking, 0 failed, 1 waiting, 0 absent"},
		"failed and silent":           {func(r *release.Rollout, m []Machine) { m[2].Silent, m[2].Status.State = true, status.Failed }, time.Minute, release.Halted, "1 of 10 machines failed: web2"},
		"stopped with the release":    {func(r *release.Rollout, m []Machine) { m[2].Silent = true }, time.Minute, "", "wave 1: 9 done, 0 soaking, 0 failed, 0 waiting, 0 absent, 1 stopped (web2)"},
		"and it stays away":           {func(r *release.Rollout, m []Machine) { m[2].Silent = true }, time.Hour, release.Halted, "web2 stopped after taking the release, and did not return within 15m"},
		"and that is allowed":         {func(r *release.Rollout, m []Machine) { r.MaxFailures, m[2].Silent = "1", true }, time.Hour, release.Done, "all waves are done"},
		"failed, and down before the rollout was repeated": {func(r *release.Rollout, m []Machine) {
			m[2].Silent, m[2].Away, m[2].Status.State = true, true, status.Failed
		}, time.Minute, release.Halted, "1 of 10 machines failed: web2"},
		"it has only just missed a roll call": {func(r *release.Rollout, m []Machine) {
			m[2].Silent, m[2].Missed = true, start.Add(59*time.Minute)
		}, time.Hour, "", "wave 1: 9 done, 0 soaking, 0 failed, 0 waiting, 0 absent, 1 stopped (web2)"},
		"interrupted": {func(r *release.Rollout, m []Machine) {
			m[2].Status.State, m[2].Status.Run = status.Failed, &status.Run{Exit: 143}
		}, time.Minute, "", "wave 1: 9 done, 0 soaking, 0 failed, 0 waiting, 0 absent, 1 stopped (web2)"},
		"a new agent has not reported": {func(r *release.Rollout, m []Machine) { m[2].Status.State = status.Restarting }, time.Minute, "", "wave 1: 9 done, 0 soaking, 0 failed, 1 waiting, 0 absent"},
		"too few answers when the time is over": {func(r *release.Rollout, m []Machine) {
			r.MinAnswers, m[1].Status.Version, m[2].Status.State = 50, 16, status.Failed
		}, time.Hour, release.Halted, "1 of 9 machines failed: web2"},
		"a clock a year off": {func(r *release.Rollout, m []Machine) {
			r.Soak = "10m"
			m[1].Seen, m[1].Status.Good = m[1].Seen.AddDate(1, 0, 0), m[1].Status.Good.AddDate(1, 0, 0)
		}, time.Minute, "", "wave 1: 0 done, 10 soaking, 0 failed, 0 waiting, 0 absent"},
		"too slow":              {func(r *release.Rollout, m []Machine) { m[1].Status.Version, m[2].Status.Version = 16, 16 }, time.Hour, release.Halted, "after 15m only 8 of 10 machines are done: waiting for web1, web2"},
		"paused by an operator": {func(r *release.Rollout, m []Machine) { r.State = release.Paused }, time.Hour, "", "it is paused"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			machines := fleet(10)
			r := OpenWave(example("100%"), machines)
			take(r, machines, status.OK, start)
			c.change(r, machines)
			next, why := Advance(r, machines, start, start.Add(c.after))
			state := ""
			if next != nil {
				state = next.State
			}
			if state != c.state || why != c.why {
				t.Errorf("%q, %q", state, why)
			}
		})
	}
}

// A wave that opens does not have the machines of earlier waves soak again.
func TestMachinesSoakOnce(t *testing.T) {
	t.Parallel()
	machines := fleet(10)
	r := example("3", "50%", "100%")
	r.Soak = "10m"
	r = OpenWave(r, machines)
	take(r, machines, status.OK, start)
	now := start.Add(10 * time.Minute)
	if due := Look(r, machines, start, now).Due; len(due) != 3 {
		t.Errorf("at the end of the soak %v have to run", due)
	}
	rerun(machines, now)
	r, _ = Advance(r, machines, start, now)
	take(r, machines, status.OK, now)
	if got := Count(r, machines, now, now.Add(time.Minute)); len(got[Done]) != 3 || len(got[Soaking]) != 2 {
		t.Errorf("in wave %d stand %v", r.Wave, got)
	}
	r.State = release.Done // 90 % of the last wave suffice
	if got := Count(r, machines, now, now); len(got[Soaking]) != 0 {
		t.Errorf("after the end stand %v", got)
	}
}

func TestNamedCanariesHaltAtTheirFirstFailure(t *testing.T) {
	t.Parallel()
	machines := fleet(100)
	r := example(FirstWave, "100%")
	r.First, r.MaxFailures, r.MinAnswers = []string{"web1", "web2"}, "50%", 10
	r, _ = Advance(r, machines, start, start)
	take(r, machines, status.OK, start)
	if got := Count(r, machines, start, start)[Done]; !slices.Equal(got, []string{"web1", "web2"}) {
		t.Errorf("the first wave is %v", got)
	}
	machines[2].Status.State = status.Failed
	if next, why := Advance(r, machines, start, start); next == nil || next.State != release.Halted {
		t.Errorf("%v, %s", next, why)
	}
}

// Random fleets of 1 to 5,000 machines that are offline, slow, failing or lying, and a
// controller that is killed at any step. The same seed gives the same run.
func TestInvariantsOfRandomRollouts(t *testing.T) {
	t.Parallel()
	largest := tier.Choose[uint64](2, 3)
	for seed := range uint64(120) {
		n := func() int { // small fleets have the odd sizes of waves, so they are more frequent
			random := rand.New(rand.NewPCG(seed, 8))
			return 1 + random.IntN([]int{5, 50, 500, 5000}[min(seed%10/3, largest)])
		}()
		trace := simulate(t, seed, rand.New(rand.NewPCG(seed, 7)), fleet(n))
		if seed%20 == 0 && simulate(t, seed, rand.New(rand.NewPCG(seed, 7)), fleet(n)) != trace {
			t.Errorf("seed %d: two runs differ", seed)
		}
	}
}

// simulate does one rollout and returns every write of its controllers.
func simulate(t *testing.T, seed uint64, random *rand.Rand, machines []Machine) (trace string) {
	t.Helper()
	liars := map[string]bool{} // machines that tell of a version that was never open to them
	for i := range machines {
		liars[machines[i].Name] = random.IntN(50) == 0
	}
	r := example("1", "10%", "50%", "100%")
	r.MinAnswers = 1 + random.IntN(5)
	r.MaxFailures = []string{"0", "2", "5%"}[random.IntN(3)]
	r.Revert = random.IntN(2) == 0
	badness := []float64{0, 0.01, 0.5}[random.IntN(3)]
	opened, now := start, start
	have := make([]int64, len(machines))
	for step := 0; step < 400 && r.State == release.Running; step++ {
		now = now.Add(time.Minute)
		for i := range machines {
			live(random, r, &machines[i], badness, now)
			if liars[machines[i].Name] {
				machines[i].Status.Version, machines[i].Status.State = 17, []string{status.OK, status.Failed}[random.IntN(2)]
				continue
			}
			if machines[i].Status.Version == 17 && have[i] != 17 {
				have[i] = 17
				if !r.IsOpen(machines[i].Name, nil) {
					t.Fatalf("seed %d: a machine takes it before its wave", seed)
				}
			}
		}
		next, _ := Advance(r, machines, opened, now)
		if random.IntN(5) == 0 || next == nil {
			continue // the controller was killed before its write; the next one decides anew
		}
		if next.Wave > r.Wave+1 || next.N != r.N+1 {
			t.Fatalf("seed %d: wave %d follows wave %d", seed, next.Wave, r.Wave)
		}
		if next.Wave > r.Wave {
			checkSize(t, seed, r, next, machines)
			checkFailures(t, seed, r, machines)
		}
		trace += fmt.Sprintln(next.N, next.Wave, next.Open, next.State, next.Halted)
		r, opened = next, now
	}
	if r.State == release.Running {
		return trace // slow and offline machines may keep it waiting
	}
	before := slices.Clone(have)
	for range 5 {
		now = now.Add(time.Minute)
		for i := range machines {
			if liars[machines[i].Name] {
				continue
			}
			live(random, r, &machines[i], badness, now)
			if r.State == release.Halted && machines[i].Status.Version == 17 && before[i] != 17 {
				t.Fatalf("seed %d: a machine takes it after the halt", seed)
			}
			if v := machines[i].Status.Version; v != 16 && v != 17 {
				t.Fatalf("seed %d: a machine has version %d", seed, v)
			}
		}
	}
	return trace
}

// checkFailures refuses a further wave when more machines have failed than the rollout
// allows, so that the failures exceed the limit by one wave at most.
func checkFailures(t *testing.T, seed uint64, r *release.Rollout, machines []Machine) {
	t.Helper()
	failed, answers := 0, 0
	for _, m := range machines {
		if !m.Silent && r.IsOpen(m.Name, nil) && m.Status.Version == 17 {
			answers++
			if m.Status.State == status.Failed {
				failed++
			}
		}
	}
	allowed := map[string]int{"0": 0, "2": 2, "5%": answers * 5 / 100}[r.MaxFailures]
	if failed > allowed && answers >= r.MinAnswers {
		t.Fatalf("seed %d: a wave opens after wave %d although %d of %d machines have failed", seed, r.Wave, failed, answers)
	}
}

// checkSize holds a wave to its size: so many of the machines that are heard of,
// or as many as were open before.
func checkSize(t *testing.T, seed uint64, before, next *release.Rollout, machines []Machine) {
	t.Helper()
	heard, open, already := 0, 0, 0
	for _, m := range machines {
		if m.Silent {
			continue
		}
		heard++
		if next.IsOpen(m.Name, nil) {
			open++
		}
		if before.IsOpen(m.Name, nil) {
			already++
		}
	}
	if size, _ := waveSize(next.Waves[next.Wave-1], heard); open > max(size, already) {
		t.Fatalf("seed %d: wave %d is open to %d of %d machines, not to %d", seed, next.Wave, open, heard, size)
	}
}

// live is a minute in the life of a machine: it looks, picks, applies and tells,
// or it does not.
func live(random *rand.Rand, r *release.Rollout, m *Machine, badness float64, now time.Time) {
	m.Silent = random.IntN(20) == 0
	if m.Silent || random.IntN(3) == 0 {
		return
	}
	choice := release.Pick(m.Name, m.Labels, r, m.Status.Version)
	if choice.Version != 0 && choice.Version != m.Status.Version {
		m.Status = status.Release{Version: choice.Version, State: status.OK, Good: now}
		if choice.Version == 17 && random.Float64() < badness {
			m.Status.State = status.Failed
		}
	}
	m.Told, m.Seen = now, now.Add(time.Duration(random.IntN(1000))*time.Hour) // no clock is right
	m.Status.Good = m.Seen
}

// Rollouts follow each other: to some machines or to all, halted, reverted, and tried again.
// No machine ever takes a version that was not open to it, or released to all machines.
func TestNoMachineTakesWhatWasNotMeantForIt(t *testing.T) {
	t.Parallel()
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 9))
		have := map[string]int64{"web0": 0} // a new machine
		for i := range 1 + random.IntN(12) {
			have[fmt.Sprintf("web%d", i+1)] = 1
		}
		last := release.OpenAll("prod", "web", 1, 0, 1)
		toAll := map[int64]bool{0: true, 1: true}
		for version := int64(2); version < 12; version++ {
			r := example("50%", "100%")
			r.N, r.Version, r.Before, r.Wave, r.Revert = last.N+1, version, last.ReleasedToAll(), 1, random.IntN(3) == 0
			r.Selector = []string{"", "web1", "web2", "!web3"}[random.IntN(4)]
			r.Open = release.Place(random.Uint64())
			for _, state := range []string{release.Running, []string{release.Done, release.Halted, release.Aborted}[random.IntN(3)]} {
				r.State = state
				for _, name := range slices.Sorted(maps.Keys(have)) {
					before := have[name]
					choice := release.Pick(name, nil, r, before)
					if choice.Version == 0 || random.IntN(4) == 0 { // or it is offline
						continue
					}
					mayTake := r.IsOpen(name, nil) && choice.Version == version || toAll[choice.Version] && (before < choice.Version || choice.Revert)
					if !mayTake {
						t.Fatalf("seed %d: %s goes from %d to %d in rollout %d to %q, %s", seed, name, before, choice.Version, version, r.Selector, state)
					}
					have[name] = choice.Version
				}
			}
			toAll[version] = r.State == release.Done && r.Selector == ""
			last = r
			if r.State != release.Done && random.IntN(2) == 0 {
				version-- // the same release is tried again
			}
		}
	}
}

func TestCheck(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*release.Rollout){
		"waves 1: the last one has to be 100%; to release to some machines only, use --to":     func(r *release.Rollout) { r.Waves = []string{"1"} },
		"waves 1,10%: the last one has to be 100%; to release to some machines only, use --to": func(r *release.Rollout) { r.Waves = []string{"1", "10%"} },
		"waves first: the last one has to be 100%; to release to some machines only, use --to": func(r *release.Rollout) { r.Waves = []string{FirstWave} },
		"waves 50%,10%,100%: wave 10% is smaller than one before it":                           func(r *release.Rollout) { r.Waves = []string{"50%", "10%", "100%"} },
		"waves 5,10%,2,100%: wave 2 is smaller than one before it":                             func(r *release.Rollout) { r.Waves = []string{"5", "10%", "2", "100%"} },
		`wave "x": write a number of machines, or a percentage such as 10%`:                    func(r *release.Rollout) { r.Waves = []string{"x"} },
		`wave "101%": write a number of machines, or a percentage such as 10%`:                 func(r *release.Rollout) { r.Waves = []string{"101%"} },
		`max failures "-1": write a number, or a percentage such as 5%`:                        func(r *release.Rollout) { r.MaxFailures = "-1" },
		`"soon" is not a time such as 15m`:                                                     func(r *release.Rollout) { r.Wait = "soon" },
	} {
		r := example("1", "100%")
		change(r)
		if err := Check(r); err == nil || err.Error() != want {
			t.Errorf("says %v, want %s", err, want)
		}
	}
	for _, waves := range [][]string{{"100%"}, {FirstWave, "1", "10%", "50%", "100%"}, {"10%", "200", "100%"}} {
		if err := Check(example(waves...)); err != nil {
			t.Error(err)
		}
	}
}

func TestGroupFailures(t *testing.T) {
	t.Parallel()
	got := GroupFailures(map[string][]string{"a": {"x"}, "c": {"y"}, "b": {"y"}})
	if len(got) != 2 || got[0].Reason != "y" || !slices.Equal(got[0].Machines, []string{"b", "c"}) {
		t.Errorf("%v", got)
	}
}
