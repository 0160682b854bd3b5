package terminal

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
)

const (
	drawInterval  = 200 * time.Millisecond // a resource that takes less is not shown
	checkInterval = time.Second
	silentTime    = 30 * time.Second // without output, after which a log line says that a command still runs
)

// Progress shows which resources are being run: in the status area of a
// terminal, else in a log line whenever a command was silent for silentTime.
type Progress struct {
	HidesStatusArea bool // set before Begin, if the output of commands reaches the terminal unchanged

	console *Console
	stop    chan struct{}
	stopped chan struct{}

	hadOutput []atomic.Bool // by resource: since the last check, and shown in the log

	announcing sync.Mutex // held while AnnounceInterrupt writes, so that End comes after it

	mu      sync.Mutex
	running []runningResource // in the order of their start
	checks  []runningResource // see Await
	done    int
	failed  int
	total   int

	checksSince time.Time // start of the current period in which at least one health check runs
}

// runningResource is a resource that was started and has not finished.
type runningResource struct {
	n               int
	id              string
	since           time.Time
	silence         time.Time // when its last output, or the last log line about it, was written
	hasHiddenOutput bool      // since then it has written output that the log does not show
	mayBeSilent     bool      // see AllowSilence
}

// NewProgress returns a progress that writes to c.
func NewProgress(c *Console) *Progress { return &Progress{console: c} }

// Begin starts to show the run of so many resources.
func (p *Progress) Begin(total int) {
	if p.console.quiet {
		return
	}
	p.mu.Lock()
	p.running, p.done, p.failed, p.total, p.hadOutput = nil, 0, 0, total, make([]atomic.Bool, total)
	p.mu.Unlock()
	p.stop, p.stopped = make(chan struct{}), make(chan struct{})
	go p.show()
}

// Resize is called while no resource runs, when the number of resources has changed.
func (p *Progress) Resize(total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.total, p.hadOutput = total, make([]atomic.Bool, total)
}

// Repeat counts one resource as not done, because it finishes a second time.
func (p *Progress) Repeat() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done--
}

// End removes the status area. It may be called without Begin.
func (p *Progress) End() {
	p.announcing.Lock()
	defer p.announcing.Unlock()
	if p.stop == nil {
		return
	}
	close(p.stop)
	<-p.stopped
	p.stop = nil
	p.console.StatusArea.Show()
}

func (p *Progress) show() {
	defer close(p.stopped)
	interval := checkInterval
	if p.console.StatusArea != nil {
		interval = drawInterval
	}
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-p.stop:
			return
		case now := <-ticker.C:
			p.draw(now)
		}
	}
}

// draw shows the progress once, unless a command has the terminal.
func (p *Progress) draw(now time.Time) {
	if !p.console.drawing.TryLock() {
		return
	}
	defer p.console.drawing.Unlock()
	if s := p.console.StatusArea; s != nil && !p.HidesStatusArea {
		width, rows := s.size()
		s.Show(p.statusLines(now, width, rows)...)
		return
	}
	for _, line := range p.silentLines(now) {
		p.console.Info(line)
	}
}

// Started adds a resource, by its number and its id.
func (p *Progress) Started(n int, id string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	p.running = append(p.running, runningResource{n: n, id: id, since: now, silence: now})
}

// Finished removes a resource, and counts it as done or failed. It may not have been
// started.
func (p *Progress) Finished(n int, failed bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done++
	if failed {
		p.failed++
	}
	for i, r := range p.running {
		if r.n == n {
			p.running = append(p.running[:i], p.running[i+1:]...)
			return
		}
	}
}

// HadOutput records that a resource wrote something. It is called for every line.
func (p *Progress) HadOutput(n int) {
	if n < len(p.hadOutput) && !p.hadOutput[n].Load() {
		p.hadOutput[n].Store(true)
	}
}

// HadHiddenOutput records that a resource wrote something that the log does not show. The log
// then still says that the resource runs, but does not call it silent.
func (p *Progress) HadHiddenOutput(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range p.running {
		if p.running[i].n == n {
			p.running[i].hasHiddenOutput = true
		}
	}
}

// AnnounceInterrupt notes which resources run. It returns a function that writes
// which resources the interrupted run waits for, for how long at most, and how to kill
// them: again names the way to repeat the signal. The function has to be called, since
// End waits for it. It writes nothing when no resource was running. graceOf returns how
// long a resource may take to end.
func (p *Progress) AnnounceInterrupt(again string, graceOf func(n int) time.Duration) func() {
	p.announcing.Lock()
	ids, grace := p.listRunning(graceOf)
	return func() {
		defer p.announcing.Unlock()
		if len(ids) == 0 {
			return
		}
		const shown = 3
		them, list := "it", strings.Join(ids[:min(len(ids), shown)], ", ")
		if len(ids) > 1 {
			them = "them"
		}
		if more := len(ids) - shown; more > 0 {
			list += fmt.Sprintf(" and %d more", more)
		}
		p.console.Warn(fmt.Sprintf("interrupted: waiting up to %s for %s to end; %s to kill %s", formatElapsed(grace), list, again, them))
	}
}

// listRunning returns the ids of the running resources, in the order of their start, and the
// longest time that one of them may take to end.
func (p *Progress) listRunning(graceOf func(n int) time.Duration) (ids []string, grace time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.running {
		ids, grace = append(ids, escape.Text(r.id)), max(grace, graceOf(r.n))
	}
	return ids, grace
}

// silentLines returns a log line for each resource that was silent for silentTime.
func (p *Progress) silentLines(now time.Time) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	var lines []string
	awaited := p.listAwaited()
	for i := range awaited {
		r := &awaited[i]
		if r.n != noResource && p.hadOutput[r.n].Swap(false) {
			r.silence, r.hasHiddenOutput = now, false
		}
		if silent := now.Sub(r.silence); silent >= silentTime && !r.mayBeSilent {
			line := escape.Text(r.id) + " still runs after " + formatElapsed(now.Sub(r.since))
			if !r.hasHiddenOutput {
				line += ", silent for " + formatElapsed(silent)
			}
			lines = append(lines, line)
			r.silence, r.hasHiddenOutput = now, false
		}
	}
	return lines
}

// maxRows is how many rows the status area takes at most.
const maxRows = 10

// statusLines says how many resources are done, and lists the running ones with
// their times, in fewer than so many columns and in a third of the rows. One running
// resource stands on the same line as the count. Resources that do not fit are counted.
func (p *Progress) statusLines(now time.Time, width, rows int) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	width = max(width-1, 1) // a full last column makes some terminals wrap
	count := fmt.Sprintf("%d/%d", p.done, p.total)
	if p.failed > 0 {
		count += fmt.Sprintf(", %d failed", p.failed)
	}
	awaited := p.listAwaited()
	switch len(awaited) {
	case 0:
		return nil
	case 1:
		if p.failed > 0 {
			count += "; running" // "1 failed exec#a" would blame the running resource
		}
		return []string{awaited[0].line(count+" ", now, width)}
	}
	lines := []string{columns.Shorten(count, width)}
	shown := min(len(awaited), max(min(rows/3, maxRows)-2, 1))
	for i := range awaited[:shown] {
		lines = append(lines, awaited[i].line("  ", now, width))
	}
	if more := len(awaited) - shown; more > 0 {
		lines = append(lines, columns.Shorten(fmt.Sprintf("  and %d more", more), width))
	}
	return lines
}

// line returns the resource and its time after a text. It cuts the id when the line
// would be wider than so many columns, and leaves it out when nothing of it fits.
func (r *runningResource) line(before string, now time.Time, width int) string {
	elapsed := " " + formatElapsed(now.Sub(r.since))
	if id := width - columns.Cells(before+elapsed); id >= 4 {
		return before + columns.ShortenID(escape.Text(r.id), id) + elapsed
	}
	return columns.Shorten(strings.TrimRight(before, " ")+elapsed, width)
}

// formatElapsed returns a time in seconds, minutes or hours: 7s, 1m05s, 2h03m.
func formatElapsed(d time.Duration) string {
	if d < time.Minute {
		return fmt.Sprintf("%ds", int(d.Seconds()))
	}
	return render.Duration(d.Truncate(time.Second).Milliseconds())
}
