package terminal

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
)

func TestStatusAreaFitsTheTerminal(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	p := &Progress{total: 120, done: 7}
	now := start.Add(12 * time.Second)
	check := func(width, rows int, want ...string) {
		t.Helper()
		got := p.statusLines(now, width, rows)
		if !slices.Equal(got, want) {
			t.Errorf("%d columns, %d rows: %q, want %q", width, rows, got, want)
		}
		for _, line := range got {
			if width > 1 && columns.Cells(line) >= width {
				t.Errorf("%d columns: %q is too wide", width, line)
			}
		}
	}
	check(80, 24)

	add := func(id string, started time.Duration) {
		p.running = append(p.running, runningResource{n: len(p.running), id: id, since: start.Add(-started)})
	}
	add("exec#build", 0)
	check(80, 24, "7/120 exec#build 12s")
	check(20, 24, "7/120 exec…uild 12s")
	check(12, 24, "7/120 12s")
	check(8, 24, "7/120 …")
	check(1, 24, "…")

	p.failed = 2
	check(80, 24, "7/120, 2 failed; running exec#build 12s")
	add("exec#日本語のテスト", 40*time.Second)
	add("exec#x\x1b]0;y", 80*time.Second)
	check(80, 24, "7/120, 2 failed", "  exec#build 12s", `  exec#日本語のテスト 52s`, `  exec#x\x1b]0;y 1m32s`)
	check(18, 24, "7/120, 2 failed", "  exec#build 12s", "  exec#…スト 52s", `  exec…]0;y 1m32s`)
	check(80, 12, "7/120, 2 failed", "  exec#build 12s", `  exec#日本語のテスト 52s`, "  and 1 more")
	check(80, 2, "7/120, 2 failed", "  exec#build 12s", "  and 2 more")
}

func TestSilentCommandsAreLoggedEveryHalfMinute(t *testing.T) {
	p := NewProgress(NewConsole(&bytes.Buffer{}, Options{Color: "never", Quiet: true}))
	p.Begin(2) // quiet: nothing is shown
	if p.stop != nil {
		t.Fatal("a quiet console shows progress")
	}
	p = NewProgress(NewConsole(&bytes.Buffer{}, Options{Color: "never"}))
	p.Begin(2)
	p.End() // from here on the test is the clock
	p.Started(0, "exec#talks")
	p.Started(1, "exec#silent")
	start := time.Now()
	var said []string
	for second := 1; second <= 125; second++ {
		if second%20 == 0 {
			p.HadOutput(0)
		}
		if second == 100 {
			p.Finished(0, false)
		}
		for _, beat := range p.silentLines(start.Add(time.Duration(second) * time.Second)) {
			said = append(said, fmt.Sprintf("%d: %s", second, beat))
		}
	}
	want := []string{
		"30: exec#silent still runs after 30s, silent for 30s",
		"60: exec#silent still runs after 1m00s, silent for 30s",
		"90: exec#silent still runs after 1m30s, silent for 30s",
		"120: exec#silent still runs after 2m00s, silent for 30s",
	}
	if strings.Join(said, "\n") != strings.Join(want, "\n") {
		t.Errorf("it said\n%s\nwant\n%s", strings.Join(said, "\n"), strings.Join(want, "\n"))
	}
}

func TestHiddenOutputIsNotSilence(t *testing.T) {
	p := NewProgress(NewConsole(&bytes.Buffer{}, Options{Color: "never"}))
	p.Begin(1)
	p.End() // from here on the test is the clock
	p.Started(0, "exec#build")
	start := time.Now()
	p.HadHiddenOutput(0)
	got := append(p.silentLines(start.Add(30*time.Second)), p.silentLines(start.Add(time.Minute))...)
	if want := "exec#build still runs after 30s\nexec#build still runs after 1m00s, silent for 30s"; strings.Join(got, "\n") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestInterruptNamesWhatTheRunWaitsFor(t *testing.T) {
	var b bytes.Buffer
	c := NewConsole(&b, Options{Color: "never"})
	p := NewProgress(c)
	graceOf := func(n int) time.Duration { return []time.Duration{10, 5, 5, 5, 90}[n] * time.Second }
	p.AnnounceInterrupt("press Ctrl-C again", graceOf)()
	p.Begin(9)
	for n, id := range []string{"exec#a", "exec#b", "exec#c", "exec#d", "exec#e"} {
		p.Started(n, id)
	}
	p.Finished(4, false)
	p.AnnounceInterrupt("press Ctrl-C again", graceOf)()
	p.Started(4, "exec#e")
	for n := range 4 {
		p.Finished(n, false)
	}
	p.AnnounceInterrupt("send the signal again", graceOf)()
	p.Finished(4, true)
	p.End()
	p.AnnounceInterrupt("send the signal again", graceOf)()
	c.Flush()
	want := "warning: interrupted: waiting up to 10s for exec#a, exec#b, exec#c and 1 more to end; press Ctrl-C again to kill them\n" +
		"warning: interrupted: waiting up to 1m30s for exec#e to end; send the signal again to kill it\n"
	if b.String() != want {
		t.Errorf("it said\n%s\nwant\n%s", b.String(), want)
	}
}

func TestStatusAreaStaysBelowTheText(t *testing.T) {
	var b bytes.Buffer
	s := &StatusArea{w: &b}
	out := s.above(&b)
	write := func(text string) {
		if _, err := out.Write([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	write("one\n")
	s.Show("1/3", "  x")
	write("two\n")
	s.Show()
	s.Show()
	write("three\n")
	area := wrapOff + "1/3\r\n  x\x1b[1A" + wrapOn
	if want := "one\n" + eraseBelow + area + eraseBelow + "two\n" + area + eraseBelow + "three\n"; b.String() != want {
		t.Errorf("%q, want %q", b.String(), want)
	}
	(*StatusArea)(nil).Show("no terminal")
}
