//go:build unix

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// program is something that does the work of a case.
type program struct {
	name     string // in the table
	argv     []string
	prepare  func() error // before each run, not measured
	verify   func() error // after each run, not measured: fails if the work was not done
	want     string       // what its standard output has to hold when the work was done
	exit     int          // the exit code that it has to end with
	isPrimed bool         // prepare is its own first run, so the last release needs one too
	on       *box         // the disposable machine in which it runs; nil for this one
}

// sample is one measured run.
type sample struct {
	wall, cpu time.Duration
	user      time.Duration // the part of cpu outside the kernel; not valid in a disposable machine
	rss       int64         // peak, of the program or of the largest of its children, in bytes
	counts    counts
}

// result is all that was measured of one program at one size.
type result struct {
	name    string // of the case
	n       int
	program string
	samples map[int]sample // by turn: one that is slow has not all
	spent   time.Duration
	failed  string // why there is nothing, or no more
}

type results []*result

// measureCase measures all programs at all sizes of a case.
func (l *lab) measureCase(ctx context.Context, c *benchCase) (results, error) {
	var all results
	for _, n := range c.sizes {
		programs, err := c.programs(l, n)
		if err != nil {
			return nil, err
		}
		found, err := l.measureSize(ctx, c.name, n, l.andRelease(c.name, programs))
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// headline lists the cases whose figures the README repeats.
var headline = []string{"server-converged", "app-converged"}

// firstRuns lists the cases that boot a machine for each run.
var firstRuns = []string{"server-first", "app-first"}

// needsTurn reports whether a program runs once more. Most programs stop when they have used their budget.
func (l *lab) needsTurn(r *result) bool {
	const headlineTurns = 3 // the fewest that have a median
	isVersion := r.program == settled || r.program == released
	switch {
	case r.failed != "":
		return false
	case slices.Contains(firstRuns, r.name):
		return isVersion || r.program == byScript || len(r.samples) == 0
	case slices.Contains(timedBesideRelease, r.name) && isVersion:
		return true
	case slices.Contains(headline, r.name) && len(r.samples) < headlineTurns:
		return true
	}
	return r.spent <= l.budget
}

// measureSize runs all programs in turn, as often as there is time for: at
// least once.
func (l *lab) measureSize(ctx context.Context, name string, n int, programs []program) (results, error) {
	found := make(results, len(programs))
	for i, p := range programs {
		found[i] = &result{name: name, n: n, program: p.name, samples: map[int]sample{}}
		if l.slow[l.slowness(name, p.name)] {
			found[i].failed = "was too slow before"
		}
	}
	end := time.Now().Add(time.Until(l.until) / time.Duration(l.cells))
	l.cells--
	for turn := 0; turn < l.runs && (turn == 0 || time.Now().Before(end)); turn++ {
		for i := range programs {
			r := found[i]
			if !l.needsTurn(r) {
				continue
			}
			l.tell("%s %d: %s, run %d of %d", name, n, r.program, turn+1, l.runs)
			s, err := l.once(ctx, &programs[i])
			switch {
			case ctx.Err() != nil:
				return nil, context.Cause(ctx)
			case err != nil && ours(r.program) && r.program != released:
				return nil, fmt.Errorf("%s at %d: %w", r.program, n, err)
			case err != nil:
				r.failed = err.Error()
				l.slow[l.slowness(name, r.program)] = errors.Is(err, errSlow)
			default:
				r.samples[turn] = s
				r.spent += s.wall
			}
		}
	}
	l.tell("")
	return found, nil
}

// slowness names cases that are not tried again after they were too slow: the larger
// sizes of a case, and when there is no time at all, whatever else it does.
func (l *lab) slowness(name, program string) string {
	if l.quick {
		return program
	}
	return name + " " + program
}

// tell shows progress on a terminal.
func (l *lab) tell(format string, args ...any) {
	if l.log != nil {
		_, _ = fmt.Fprintf(l.log, "\r\x1b[K"+format, args...) // progress only
	}
}

// ours says whether a failure is one of this repository, not of a peer.
func ours(name string) bool {
	return strings.HasPrefix(name, "settle") || strings.HasPrefix(name, "C") || strings.HasPrefix(name, "Go")
}

var errSlow = errors.New("too slow for the time given")

// once measures one run. The C launcher does, because a child's peak memory
// includes what its parent had when it forked.
func (l *lab) once(ctx context.Context, p *program) (sample, error) {
	if p.prepare != nil {
		if err := p.prepare(); err != nil {
			return sample{}, err
		}
	}
	limit := l.limit
	if ours(p.name) {
		limit = 10 * time.Minute // it has to come to its end, however busy the machine is
	}
	ctx, cancel := context.WithTimeoutCause(ctx, limit, errSlow)
	defer cancel()
	out := filepath.Join(l.dir, "measured")
	_ = os.Remove(out) // of the run before
	isCounted := l.counts && (isSubject(p.name) || p.name == released)
	words := func(result string) []string {
		if isCounted {
			return p.trace(result + ".calls")
		}
		return p.argv
	}
	cmd := exec.CommandContext(ctx, l.floor, append([]string{"measure", out}, words(out)...)...)
	cmd.Dir, cmd.Env = l.dir, l.env
	if p.on != nil {
		cmd, out = p.on.measure(ctx, words("/share/measured"))
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	cmd.WaitDelay = 5 * time.Second
	var said, complained tail
	cmd.Stdout, cmd.Stderr = &said, &complained
	err := cmd.Run()
	if ctx.Err() != nil {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // all of it is gone, or goes now
		return sample{}, context.Cause(ctx)
	}
	if err != nil {
		return sample{}, fmt.Errorf("%w: %s", err, complained.last)
	}
	s, code, err := read(out)
	s.user = cmd.ProcessState.UserTime() // includes the child of the launcher
	switch {
	case err != nil:
		return s, err
	case code != p.exit:
		return s, fmt.Errorf("exit %d: %s", code, bytes.TrimSpace(append(said.last, complained.last...)))
	case !bytes.Contains(said.last, []byte(p.want)):
		return s, fmt.Errorf("it did not say %q but %s", p.want, said.last)
	case isCounted:
		s.counts, err = readCounts(out + ".calls")
	}
	if err == nil && p.verify != nil {
		err = p.verify()
	}
	return s, err
}

// expect returns a function that runs a command unmeasured, and fails unless the command succeeds and prints want.
func (l *lab) expect(want string, argv ...string) func() error {
	return func() error {
		cmd := exec.CommandContext(context.Background(), argv[0], argv[1:]...)
		cmd.Dir, cmd.Env = l.dir, l.env
		out, err := cmd.CombinedOutput()
		if err == nil && !bytes.Contains(out, []byte(want)) {
			err = fmt.Errorf("it did not say %q", want)
		}
		if err != nil {
			return fmt.Errorf("%s: %w\n%s", cmd, err, out[max(0, len(out)-tailSize):])
		}
		return nil
	}
}

// read returns what the launcher has written.
func read(file string) (s sample, code int, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return s, 0, err
	}
	var wall, cpu, kib int64
	if _, err := fmt.Sscan(string(text), &wall, &cpu, &kib, &code); err != nil {
		return s, 0, fmt.Errorf("read measure: %w", err)
	}
	return sample{wall: time.Duration(wall), cpu: time.Duration(cpu), rss: kib << 10}, code, nil
}

// tail reads everything and keeps the end.
type tail struct{ last []byte }

const tailSize = 1000

func (t *tail) Write(p []byte) (int, error) {
	t.last = append(t.last, p[max(0, len(p)-tailSize):]...)
	t.last = t.last[max(0, len(t.last)-tailSize):]
	return len(p), nil
}

// ReadFrom reads in large pieces, so that the writer need not wait.
func (t *tail) ReadFrom(r io.Reader) (int64, error) {
	buf := make([]byte, 256<<10)
	var total int64
	for {
		n, err := r.Read(buf)
		_, _ = t.Write(buf[:n])
		total += int64(n)
		switch {
		case errors.Is(err, io.EOF):
			return total, nil
		case err != nil:
			return total, err
		}
	}
}
