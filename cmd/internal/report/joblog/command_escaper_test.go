package joblog

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"
)

// passThrough returns what e makes of one stream.
func passThrough(e *CommandEscaper, chunks ...string) string {
	e.Redact = func(text string) string { return text }
	var out []byte
	lines := e.newLineFilter()
	for i, chunk := range chunks {
		out = append(out, e.filter(lines([]byte(chunk), i == len(chunks)-1))...)
	}
	return string(out)
}

func newAzureCommands() *LoggingCommands {
	return &LoggingCommands{Prefixes: []string{"##vso[", "##["}}
}

func TestCommandEscaperDisablesCommandsAtEachCut(t *testing.T) {
	for _, c := range []struct{ system, text, want string }{
		{"github", "a\n \t::add-path::/x\n", "a\n \t\\x3a:add-path::/x\n"},
		{"github", "50%\r::SET-OUTPUT name=a::b", "50%\r\\x3a:SET-OUTPUT name=a::b"},
		{"github", "\uFEFF::echo::on\n", "\uFEFF\\x3a:echo::on\n"},
		{"github", "a ##[add-path]/x\n", "a #\\x23[add-path]/x\n"},
		{"github", "::error::a\r::group::b\n", "::error::a\r\\x3a:group::b\n"},
		{"github", "::notice file=a::b\nstd::vector::at\n::1\n::ffff:10.0.0.1\n##[1]\n", ""},
		{"github", "::selection {\n::testing::InitGoogleTest(\n::group a\n::echoes::a\n##[section]\n", ""},
		{"github", "::set-env name=a\r::b\n", "\\x3a:set-env name=a\r::b\n"},
		{"github", "::set-env name=a", "\\x3a:set-env name=a"},
		{"gitlab", "\x1b[0Ksection_start:1:a\r\x1b[0K", "\x1b[0Ksection_start\\x3a1:a\r\x1b[0K"},
		{"gitlab", "section_start: 4\n::group::a\n", ""},
		{"azure", "a ##vso[task.complete] ##[group]b\n", `a #\u0023vso[task.complete] #\u0023[group]b` + "\n"},
		{"azure", "##[1] ::group::a\n", ""},
	} {
		if c.want == "" {
			c.want = c.text
		}
		for cut := range len(c.text) {
			e := &CommandEscaper{System: c.system}
			if c.system == "azure" {
				e.Logging = newAzureCommands()
			}
			if got := passThrough(e, c.text[:cut], c.text[cut:]); got != c.want {
				t.Errorf("%s, %q cut at %d: got %q, want %q", c.system, c.text, cut, got, c.want)
			}
		}
	}
}

func TestCommandEscaperSplitsACommandWhoseStartIsWritten(t *testing.T) {
	for _, c := range []struct{ first, second, want string }{
		{strings.Repeat("a", maxHeldLine) + "##[add-", "path]/x", "\npath]/x"},
		{strings.Repeat(" ", maxHeldLine) + ":", ":add-path::/x", "\n:add-path::/x"},
		{strings.Repeat("a", maxHeldLine) + "::add-", "path::/x", "path::/x"},
	} {
		got := passThrough(&CommandEscaper{System: "github"}, c.first, c.second)
		if got = strings.TrimPrefix(got, c.first); got != c.want {
			t.Errorf("%q: got %.40q, want %q", c.second, got, c.want)
		}
	}
}

// Compressed data has the bytes that begin a command every few megabytes.
func TestCommandEscaperLeavesRandomBytes(t *testing.T) {
	random := rand.NewChaCha8([32]byte{})
	var data []byte
	for range 100 {
		for _, start := range []string{"\n::", "##["} {
			noise := make([]byte, 40)
			_, _ = random.Read(noise) // never fails
			data = append(append(data, start...), noise...)
		}
	}
	got := passThrough(&CommandEscaper{System: "github", Logging: newAzureCommands()}, string(data))
	if !bytes.Equal([]byte(got), data) {
		t.Error("the data is altered")
	}
}
