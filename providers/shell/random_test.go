package shell

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/testdata/tier"
)

// grammar has the forms of each part of a random script. In a form, <NAME> stands for another part. The first form of a part
// leads to an end. No command fails, except a false condition and a writer that SIGPIPE ends. No echo spells out an escape.
var grammar = map[string][]string{
	"script": {"exec 2>errors; TIMEFORMAT=\n<statement>\n<statement>; <statement> # a | b\n<here>\n<statement>\n<end>"},
	"end":    {"echo end", "exit 3", "<pipe>", "<condition>", "<pipe> &\nwait $!"},
	"statement": {
		"<pipe>", "<pipe> >>a", "<pipe> && <pipe>", "<condition> || <pipe>", "{ <pipe>; echo $?; }", "v=<value>; echo \"$v\"",
		"{ <condition>; echo $?; }", "(cd sub; <statement>)", "{ <here>\n}", "time <pipe>",
		"if <condition>; then <statement>; else <statement>; fi", "for n in 1 <value>; do <statement>; done", "{ <pipe> & wait; }",
		"while <condition>\ndo <statement>; break; done", "case <value> in a)<pipe>;; *) <statement>;; esac", ">>b <short> | <filter>",
		"{ f() { <pipe>; cd .; <pipe>; }; f; }", "{ g() {\n<here>\n}; export -f g; bash -c g; }", "{ set -u; <statement>; }",
	},
	"pipe": {
		"<short> | <filter>", "<writer> | <filter>", "<writer>|<filter> | <filter>", "<writer> | # why\n<filter>", "<writer> \\\n| <filter>",
		"seq 30000 | head -n 2", "<writer> | while read -r line; do <short> | <filter>; done", "<writer> | (<filter>)",
	},
	"short": {"echo a", "printf '%s\\n' b 'c | d' é", "seq 3", "w='x\\ny' printenv w"},
	"writer": {
		"<short>", "echo <value>", "{ <statement>; }", "( <statement>; <short>)", "cat <(<pipe>)", "cat <<< <value>",
		"for n in 1 2; do <pipe>; done",
	},
	"filter": {"cat", "tr a-c A-C", "sort -r 2>&1", "sed 's/$/;/'", "wc -l", "{ cat; echo more; }"},
	"value": {
		"a", `"$( <pipe>)"`, "\"$( <statement>; <pipe>)\"", "\"`<short> | <filter>`\"", `"${none:-$(<short> | <filter>)}"`,
		"\"$(<here>\n)\"", "\"$(<here>\n<short> | <filter>)\"", "$(($(seq 2 | wc -l) + 1))",
	},
	"condition": {"true", "false", "<pipe>", "! <pipe>", "<writer> | grep a >/dev/null", "[[ <value> == a ]]", "<short> | grep -q z"},
	"here": {
		"cat <<E | <filter>\na | b\nE", "cat <<'E' | <filter> >>a\n$(a | b)\nE", "cat <<-E\n\t$(<short> | <filter>) c\n\tE",
		"cat <<E |\nb\nE\n<filter>", "<short> | cat - /dev/fd/3 3<<E\nc\nE",
	},
}

// expand returns a random text for a part of the grammar.
func expand(random *rand.Rand, part string, depth int) string {
	forms := grammar[part]
	if depth <= 0 {
		forms = forms[:1]
	}
	var text strings.Builder
	for rest := forms[random.IntN(len(forms))]; rest != ""; {
		name, after, _ := strings.Cut(rest[1:], ">")
		if rest[0] == '<' && grammar[name] != nil {
			text.WriteString(expand(random, name, depth-1))
			rest = after
		} else {
			text.WriteByte(rest[0])
			rest = rest[1:]
		}
	}
	return text.String()
}

// observe runs a text in a new directory, and returns its output, its exit code and the files that it may have written.
func observe(t *testing.T, words []string, text string) []string {
	t.Helper()
	dir := t.TempDir()
	if err := os.Symlink(".", filepath.Join(dir, "sub")); err != nil {
		t.Fatal(err)
	}
	output, code := runScript(t, dir, words, text)
	seen := []string{output, fmt.Sprint(code)}
	for _, name := range []string{"a", "b", "errors"} {
		content, _ := os.ReadFile(filepath.Join(dir, name)) // the text need not have written it
		seen = append(seen, string(content))
	}
	return seen
}

func TestAScriptWithoutAFailureRunsAsInPlainBash(t *testing.T) {
	t.Parallel()
	system := findBash(t)
	seeds, skipped := tier.Choose[uint64](15, 300), uint64(0)
	for seed := range seeds {
		text := expand(rand.New(rand.NewPCG(seed, 0)), "script", 5)
		launch, err := system.Prepare(text, stops)
		if err != nil || slices.Contains(launch.Words, "pipefail") {
			t.Fatalf("seed %d: no check is placed: %v\n%s", seed, err, text)
		}
		if strings.Count(launch.Text, "\n") != strings.Count(text, "\n") {
			t.Errorf("seed %d: a line has moved:\n%s", seed, launch.Text)
		}
		want := observe(t, []string{system.Bash}, text)
		if errors := want[len(want)-1]; errors != "" { // bash 5.2 itself misreads some here-documents in a substitution
			t.Logf("seed %d fails in plain bash: %s", seed, errors)
			skipped++
		} else if diff := cmp.Diff(want, observe(t, launch.Words, launch.Text)); diff != "" {
			t.Errorf("seed %d (-bash +settle):\n%s\n%s", seed, diff, launch.Text)
		}
	}
	if skipped > seeds/10 {
		t.Errorf("%d of %d scripts fail in plain bash", skipped, seeds)
	}
}
