package joblog_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/joblog"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// record passes the output of one command through a recorder, and returns the lines that it has emitted before and after the result.
func record(r *joblog.Recorder, mode model.OutputMode, output string, result model.ResourceReport) (live, atEnd string) {
	var lines strings.Builder
	write := r.Start(result.ID, mode, func(e runinfo.LogEntry) { lines.WriteString(e.Lines) })
	for chunk := range slices.Chunk([]byte(output), 50_000) {
		write(chunk, false)
	}
	write(nil, true)
	live = lines.String()
	r.Finish(&result)
	return live, lines.String()[len(live):]
}

var failed = model.ResourceReport{Status: model.Failed, Output: "kept"}

func TestWhenOutputIsShown(t *testing.T) {
	ci, stream := runinfo.LogOptions{InCI: true}, runinfo.LogOptions{Stream: true}
	for _, c := range []struct {
		name    string
		options runinfo.LogOptions
		mode    model.OutputMode
		result  model.ResourceReport
		want    string
	}{
		{"outside CI", runinfo.LogOptions{}, model.OutputAlways, failed, "never"},
		{"a success", ci, model.OutputOnFailure, model.ResourceReport{Status: model.Changed}, "never"},
		{"a failure", ci, model.OutputOnFailure, failed, "at the end"},
		{"an interrupt", ci, model.OutputOnFailure, model.ResourceReport{Status: model.Interrupted, Output: "kept"}, "at the end"},
		{"a success that --strict fails", ci, model.OutputOnFailure, model.ResourceReport{Status: model.Failed}, "never"},
		{"logoutput: true", ci, model.OutputAlways, failed, "live"},
		{"logoutput: false", ci, model.OutputNever, failed, "never"},
		{"--stream", stream, model.OutputOnFailure, failed, "live"},
		{"--stream with logoutput: false", stream, model.OutputNever, failed, "never"},
		{"--stream with -q", runinfo.LogOptions{Stream: true, Quiet: true}, model.OutputOnFailure, failed, "never"},
		{"-q in CI", runinfo.LogOptions{InCI: true, Quiet: true}, model.OutputAlways, failed, "at the end"},
		{"-q in CI after a success", runinfo.LogOptions{InCI: true, Quiet: true}, model.OutputAlways, model.ResourceReport{Status: model.Changed, Output: "kept"}, "never"},
	} {
		const shown = "a\n\n100%\nb\n"
		want := map[string][2]string{"never": {}, "live": {shown, ""}, "at the end": {"", shown}}[c.want]
		live, atEnd := record(&joblog.Recorder{Options: c.options}, c.mode, "a\n\n10%\r100%\nb", c.result)
		if [2]string{live, atEnd} != want {
			t.Errorf("%s: got %q live and %q at the end, want it %s", c.name, live, atEnd, c.want)
		}
	}
}

func TestAFailureKeepsOneMiB(t *testing.T) {
	numbered := func(from, to int) string { // each line has 16 bytes
		var b strings.Builder
		for n := from; n < to; n++ {
			fmt.Fprintf(&b, "%015d\n", n)
		}
		return b.String()
	}
	const half = 512 << 10 / 16
	r := &joblog.Recorder{Options: runinfo.LogOptions{InCI: true}}
	if _, got := record(r, model.OutputOnFailure, numbered(0, 2*half), failed); got != numbered(0, 2*half) {
		t.Errorf("of 1 MiB, %d bytes are printed", len(got))
	}
	const total = 5*half + 7
	mark := fmt.Sprintf("... %d bytes dropped: --stream shows all output ...\n", (total-2*half+1)*16)
	if _, got := record(r, model.OutputOnFailure, numbered(0, total), failed); got != numbered(0, half)+mark+numbered(total-half+1, total) {
		t.Errorf("of 2.5 MiB, the middle is printed as %q", got[half*16-20:half*16+100])
	}
}

func TestNoCutLeavesHalfOfASecret(t *testing.T) {
	r := &joblog.Recorder{Options: runinfo.LogOptions{InCI: true}, Secrets: &redact.Set{}}
	r.Secrets.Add("npm_0123456789")
	_, got := record(r, model.OutputOnFailure, strings.Repeat("npm_0123456789,", 400_000), failed)
	if strings.ContainsAny(got, "_") || !strings.Contains(got, "***,***") || !strings.Contains(got, "bytes dropped") {
		t.Errorf("got %d bytes, with a part of the secret at %d", len(got), strings.Index(got, "_"))
	}
}

func TestHiddenOutputIsActivity(t *testing.T) {
	for output, want := range map[string]int{"": 0, "private": 1} {
		var entries []runinfo.LogEntry
		write := new(joblog.Recorder).Start("exec#a", model.OutputNever, func(e runinfo.LogEntry) { entries = append(entries, e) })
		if output != "" {
			write([]byte(output), false)
		}
		write(nil, true)
		if !slices.Equal(entries, slices.Repeat([]runinfo.LogEntry{{Kind: runinfo.LogActivity, ID: "exec#a"}}, want)) {
			t.Errorf("%q: got %v", output, entries)
		}
	}
}

func TestPrintedLines(t *testing.T) {
	for _, c := range []struct{ name, host, line, want string }{
		{"colours", "", "\x1b[1;31ma\x1b[0m", "x | \x1b[1;31ma\x1b[0m"},
		{"a colour that is not reset", "", "\x1b[38;5;9ma", "x | \x1b[38;5;9ma\x1b[0m"},
		{"colours of gcc and tput", "", "\x1b[01m\x1b[Ka\x1b(B\x1b[m", "x | \x1b[01ma\x1b[m\x1b[0m"},
		{"other sequences", "", "\x1b[2J\x1b]0;title\a\x1b[0m", `x | \x1b[2J\x1b]0;title\x07` + "\x1b[0m"},
		{"an error", "", "::error file=a,line=1::b%0Ac", "::error file=a,line=1::b%0Ac"},
		{"an indented warning with colours", "", " \x1b[33m::warning::a\x1b[0m", "::warning::a"},
		{"a notice with a line end that only GitHub sees", "", "::notice::a\r::add-path::b", `::notice::a\r::add-path::b`},
		{"an annotation of a host", "web1", "::error::a", "web1 x | ::error::a"},
		{"another command", "", "::set-output name=a::b", "x | ::set-output name=a::b"},
		{"a longer name", "", "::errors::##[add-path]a", "x | ::errors::##[add-path]a"},
		{"an incomplete annotation", "", "::error ##[add-path]a", "x | ::error ##[add-path]a"},
		{"an annotation inside a line", "", "see ::error::a", "x | see ::error::a"},
	} {
		var out strings.Builder
		console := terminal.NewConsole(&out, terminal.Options{Color: "never"})
		p := &joblog.Printer{Console: console, Options: runinfo.LogOptions{Stream: true}, IsGitHub: true}
		p.Print(c.host, runinfo.LogEntry{Kind: runinfo.LogOutput, ID: "x", Lines: c.line + "\n"})
		console.Flush()
		if out.String() != c.want+"\n" {
			t.Errorf("%s: got %q, want %q", c.name, out.String(), c.want)
		}
	}
}
