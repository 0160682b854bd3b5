package posix

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// Splitting 16 MiB into words takes ten seconds, for a command that no system starts.
func TestCommandsThatNoSystemStartsAreRefused(t *testing.T) {
	t.Parallel()
	text := "echo " + strings.Repeat("x", model.MaxCommand-5)
	if _, err := Argv(text, nil); err != nil {
		t.Errorf("the longest command: %v", err)
	}
	if _, err := Argv(text+"x", nil); err == nil || !strings.Contains(err.Error(), "longer than 2 MiB") {
		t.Errorf("a longer one: %v", err)
	}
}

// for_each repeats a long command, so the work for each word has to be small.
func TestWordsAreCheckedWithoutAllocations(t *testing.T) {
	for _, word := range []string{"*", "$a", "~", "a>b", "|", "“", "'a'", "$1", "[a", "${{", "a=b"} {
		line := "echo =" + strings.Repeat(" "+word, 2000)
		allocations := testing.AllocsPerRun(1, func() {
			_ = checkLine(line, nil)
			Warnings(line, nil)
		})
		if allocations > 200 {
			t.Errorf("2000 times %s: %.0f allocations", word, allocations)
		}
	}
}
