package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// isTerminal reports whether w is a terminal. Tables get a header only on a terminal.
func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// writeMachines prints a line per machine and release, then totals, then the causes of failures. The causes come last so
// that they stay visible on a terminal.
func writeMachines(w io.Writer, machines []machineStatus, header bool, now time.Time) error {
	var rows [][]string
	if header && len(machines) > 0 {
		rows = append(rows, []string{"MACHINE", "RELEASE", "STATE", "NOTES", "LAST CONTACT", "AGENT", ""})
	}
	silent := 0
	for i := range machines {
		m, seen := &machines[i], ""
		if m.Silent {
			silent++
			seen = "silent since " + m.Told.UTC().Format(time.DateTime)
		}
		for _, name := range sortedKeys(m.Releases) {
			r := m.Releases[name]
			if m.Absent && !isFailed(&r) {
				r.State = "absent"
			}
			notes := strings.Join(notesOf(m, name, seen), "; ")
			rows = append(rows, []string{m.Machine, r.Name(name), r.State, notes, ago(now.Sub(m.Told)), cmp.Or(m.Agent, "-"), behindText(m, name)})
		}
	}
	text := table(rows)
	fmt.Fprintf(text, "%s, %d silent\n", model.CountNoun(len(machines), "machine"), silent)
	for _, group := range groupFailures(machines) {
		fmt.Fprintf(text, "%s: %s\n", machineCount(group.Machines), group.Reason)
	}
	_, err := io.WriteString(w, text.String())
	return exitWith(exitUnwritten, err)
}

// widestColumn limits column padding, so that one long note does not push every row off the screen.
const widestColumn = 56

// table aligns rows that have the same number of cells. Columns are three spaces apart.
func table(rows [][]string) *strings.Builder {
	widths := map[int]int{}
	for _, row := range rows {
		for i, cell := range row {
			if n := utf8.RuneCountInString(cell); n <= widestColumn {
				widths[i] = max(widths[i], n)
			}
		}
	}
	text := &strings.Builder{}
	for _, row := range rows {
		var line []byte
		for i, cell := range row {
			line = fmt.Appendf(line, "%-*s   ", widths[i], cell)
		}
		text.WriteString(strings.TrimRight(string(line), " ") + "\n")
	}
	return text
}

// ago formats an age, such as "5m ago".
func ago(age time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case age >= 2*day:
		return fmt.Sprintf("%dd ago", age/day)
	case age >= 2*time.Hour:
		return fmt.Sprintf("%dh ago", age/time.Hour)
	case age >= 2*time.Minute:
		return fmt.Sprintf("%dm ago", age/time.Minute)
	}
	return fmt.Sprintf("%ds ago", max(age, 0)/time.Second)
}

// behindText returns "behind" if the machine should have a newer version. It omits that version, because scripts grep the
// output for NAME@VERSION to find the machines that have it.
func behindText(m *machineStatus, name string) string {
	if m.Behind[name] == 0 {
		return ""
	}
	return "behind"
}

// notesOf returns the NOTES column for one machine and release.
func notesOf(m *machineStatus, name, seen string) []string {
	var notes []string
	if seen != "" {
		notes = append(notes, seen)
	}
	if m.Stopped {
		notes = append(notes, "agent stopped")
	}
	if m.Other != "" {
		notes = append(notes, "two machines report under this name: run settle-fleet adopt on the right one")
	}
	if m.Unsent > 0 {
		notes = append(notes, model.CountNoun(m.Unsent, "report")+" not sent yet")
	}
	for _, note := range m.Notes {
		if text, about := strings.CutPrefix(note, name+": "); about {
			notes = append(notes, text)
		}
	}
	r := m.Releases[name]
	r.Signer = ""
	return append(notes, explain(&r)...)
}
