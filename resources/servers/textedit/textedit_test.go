package textedit

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

type editor interface {
	Apply(text string) (Result, error)
}

func re(expr string) *regexp.Regexp { return regexp.MustCompile(expr) }

const managed = "# BEGIN settle: a\nx=1\n# END settle: a\n"

const share = "# BEGIN settle: a\n[t]\nx=1\n# END settle: a\n"

var long = strings.Repeat("host 1 x\nghost 7 x y\n", 200)

var cases = []struct {
	name       string
	edit       editor
	text, want string // want starts with "error: " for a failure
}{
	{"empty file", &Line{Text: "a"}, "", "a\n"},
	{"present", &Line{Text: "a"}, "a\nb\na", "a\nb\na"},
	{"no final newline", &Line{Text: "b"}, "a", "a\nb\n"},
	{"CRLF", &Line{Text: "c"}, "a\r\nb", "a\r\nb\r\nc\r\n"},
	{"mixed endings", &Line{Text: "b=2", Match: re(`^b=1$`)}, "a\nb=1\r\nc", "a\nb=2\r\nc"},
	{"byte order mark", &Line{Text: "a=2", Match: re(`^a=`)}, "\ufeffa=1", "\ufeffa=2"},
	{"before a byte order mark", &Line{Text: "0", Before: re(`^a`)}, "\ufeffa\r\n", "\ufeff0\r\na\r\n"},
	{"Latin-1", &Line{Text: "a=2", Match: re(`^a=.*$`)}, "# Gr\xfc\xdfe\na=\xe4\n", "# Gr\xfc\xdfe\na=2\n"},
	{"UTF-16", &Line{Text: "a"}, "\xff\xfea\x00", "error: UTF-16"},
	{"CR", &Line{Text: "a=2", Match: re(`a=`)}, "a=1\rb\r", "error: carriage return"},
	{"binary", &Line{Text: "a"}, "a\x00b", "error: zero byte"},
	{"dollar stays text", &Line{Text: "a=$1", Match: re(`^(a)=`)}, "a=0\n", "a=$1\n"},
	{"any case", &Line{Text: "port 2", Match: re(`(?i)^#?port\s`)}, "#PORT 1\n", "port 2\n"},
	{"alternatives", &Line{Text: "c", Match: re(`^alpha$|^b`)}, "b\n", "c\n"},
	{"several", &Line{Text: "a=0", Match: re(`^a=`)}, "a=1\nb\na=0\na=3\n", "error: lines 1, 3 and 4 match"},
	{"several equal", &Line{Text: "a=0", Match: re(`^a=`)}, "a=0\na=0\n", "a=0\na=0\n"},
	{"first", &Line{Text: "b", Match: re(`^a`), Multiple: First}, "a1\na2\n", "b\na2\n"},
	{"last", &Line{Text: "b", Match: re(`^a`), Multiple: Last}, "a1\na2\n", "a1\nb\n"},
	{"all", &Line{Text: "b", Match: re(`^a`), Multiple: All}, "a1\nc\na2\n", "b\nc\nb\n"},
	{"not its own match", &Line{Text: "on", Match: re(`^off`)}, "x\n", "x\non\n"},
	{"a match beside the line", &Line{Text: "on", Match: re(`^off`)}, "on\noff\n", "on\non\n"},
	{"skip", &Line{Text: "a", Match: re(`^a`), IfMissing: Skip}, "b\n", "b\n"},
	{"fail", &Line{Text: "a", Match: re(`^a`), IfMissing: Fail}, "b\n", "error: no line matches"},
	{"absent", &Line{Text: "a", Absent: true}, "a\nb\n\na", "b\n\n"},
	{"absent by match", &Line{Match: re(`^a`), Absent: true}, "a1\n\nb\n", "\nb\n"},
	{"several absent", &Line{Match: re(`^a`), Absent: true}, "a1\na2\n", "error: set multiple: all"},
	{"before the first", &Line{Text: "n", Before: re(`^M`)}, "a\nM1\nM2\n", "a\nn\nM1\nM2\n"},
	{"after the last", &Line{Text: "n", After: re(`^M`)}, "M1\nM2\na\n", "M1\nM2\nn\na\n"},
	{"no anchor", &Line{Text: "n", Before: re(`^M`)}, "a\n# b\n", "a\n# b\nn\n"},
	{"section", &Line{Text: "k=2", Match: re(`^k=`), Section: "b"}, "[a]\nk=1\n [ b ] ; x\nk=1\n", "[a]\nk=1\n [ b ] ; x\nk=2\n"},
	{"end of section", &Line{Text: "n", Section: "a"}, "[a]\nk\n\n; of b\n[b]\nn\n", "[a]\nk\nn\n\n; of b\n[b]\nn\n"},
	{"repeated section", &Line{Text: "n", Section: "a"}, "[a]\nn\n[b]\n[a]\n", "[a]\nn\n[b]\n[a]\n"},
	{"new section", &Line{Text: "n", Section: "b"}, "[a]\r\nk", "[a]\r\nk\r\n\r\n[b]\r\nn\r\n"},
	{"line leaves blocks alone", &Line{Text: "x=2", Match: re(`^x=`)}, managed, managed + "x=2\n"},
	{"after a block", &Line{Text: "n", After: re(`^x=`)}, managed + "z\n", managed + "n\nz\n"},
	{"before a block", &Line{Text: "n", Before: re(`^x=`)}, "z\n" + managed, "z\nn\n" + managed},
	{"section ends with a block", &Line{Text: "n", Section: "s"}, "[s]\n" + managed + "[t]\n", "[s]\n" + managed + "n\n[t]\n"},
	{"no place in the section", &Line{Text: "n", Section: "s"}, "# BEGIN settle: a\n[s]\n[t]\n# END settle: a\n", "error: another place"},
	{"before a block that starts a section", &Line{Text: "n", Section: "s"}, "[s]\nk\n\n" + share, "[s]\nk\nn\n\n" + share},
	{"after a line of such a block", &Line{Text: "n", Section: "s", After: re(`BEGIN`)}, "[s]\n" + share, "[s]\nn\n" + share},
	{"in the section of a block", &Line{Text: "n", Section: "t", Before: re(`^x`)}, "[s]\n" + share, "[s]\n" + share + "n\n"},
	{"array of tables", &Line{Text: "n", Section: "[r]"}, "[[r]]\n[r.d]\n", "[[r]]\nn\n[r.d]\n"},
	{"no table beside an array", &Line{Text: "n", Section: "r"}, "[[r]]\n", `error: write section: "[[r]]"`},
	{"no array beside a table", &Line{Text: "n", Section: "[r]"}, "[r]\n", "error: write section: r"},
	{"inside a line", &Line{Match: re(`\b(a)=0`), Replace: new("${1}=1")}, "b\r\nx a=0 a=0 \xe4\r\n", "b\r\nx a=1 a=1 \xe4\r\n"},
	{"replaced by nothing", &Line{Match: re(` quiet`), Replace: new("")}, "ro quiet x", "ro x"},
	{"nothing to replace", &Line{Match: re(`a`), Replace: new("b")}, "c\n", "c\n"},
	{"replace in several", &Line{Match: re(`a`), Replace: new("b")}, "a\nca\n", "error: set multiple: all"},
	{"replace in all", &Line{Match: re(`a`), Replace: new("b"), Multiple: All}, "a\nca\n", "b\ncb\n"},
	{"a replacement that grows", &Line{Match: re(`(quiet)`), Replace: new("${1} splash")}, "quiet\n", "error: would replace again"},
	{"long text", &Line{Text: "host 7 x", Absent: true}, long + "a host 7 x\nhost 7 x\n" + long, long + "a host 7 x\n" + long},
	{"new block", &Block{Name: "a", Comment: "#", Content: "x=1"}, "z", "z\n" + managed},
	{"block in CRLF", &Block{Name: "a", Comment: "#", Content: "x=1\n"}, "z\r\n", strings.ReplaceAll("z\n"+managed, "\n", "\r\n")},
	{"block stays in place", &Block{Name: "a", Comment: "#", Content: "x=1\r\n"}, "# BEGIN settle: a\nold\n# END settle: a\nz", managed + "z"},
	{"other comment", &Block{Name: "a", Comment: "<!--", Content: "x=1\n"}, managed, "<!-- BEGIN settle: a -->\nx=1\n<!-- END settle: a -->\n"},
	{"renamed", &Block{Name: "b", Alias: "a", Comment: "#", Content: "x=1\n"}, managed, "# BEGIN settle: b\nx=1\n# END settle: b\n"},
	{"other section", &Block{Name: "a", Comment: "#", Content: "x=1\n", Section: "t"}, "[s]\n" + managed + "[t]\n", "[s]\n[t]\n" + managed},
	{"absent block", &Block{Name: "a", Absent: true}, "y\n" + managed + "z\n", "y\nz\n"},
	{"longer name", &Block{Name: "a b", Absent: true}, managed, managed},
	{"no END", &Block{Name: "a", Absent: true}, "z\n# BEGIN settle: a\nx\n", "error: line 2 has no END"},
	{"no BEGIN", &Block{Name: "a", Comment: "#"}, "# END settle: a\n# BEGIN settle: a\n", "error: line 1 has no BEGIN"},
	{"block twice", &Block{Name: "a", Comment: "#"}, managed + managed, "error: lines 1, 3, 4 and 6"},
}

func TestEdits(t *testing.T) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			r, err := c.edit.Apply(c.text)
			if want, fails := strings.CutPrefix(c.want, "error: "); fails {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Fatalf("got %q, %v; want an error with %q", r.Text, err, want)
				}
				return
			}
			if err != nil || r.Text != c.want || r.Changed() != (c.text != c.want) {
				t.Fatalf("got %+v, %v; want %q", r, err, c.want)
			}
		})
	}
}

// Whatever the text is, an edit keeps the lines that it is not about, and is done after one run.
func TestRandomTextsKeepTheirOtherLines(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"k=1\n", "k=2\r\n", "new\n", "[s]\n", "[t]\r\n", "\n", "; \xe4\n", "other\r\n", "# BEGIN settle: b\nk=3\n# END settle: b\n"}
	places := []Place{{}, {Section: "s"}, {Before: re(`^k`)}, {After: re(`^k`), Section: "t"}}
	others := func(text string) []string {
		return slices.DeleteFunc(slices.Collect(strings.Lines(text)), re(`^(k=[12]|new|\[.\]|x|# \w+ settle: a|)\r?\n$`).MatchString)
	}
	for range 2000 {
		var text string
		for _, i := range random.Perm(len(pieces))[:random.IntN(len(pieces))] {
			text += pieces[i]
		}
		place, absent := places[random.IntN(len(places))], random.IntN(4) == 0
		var e editor = &Block{Place: place, Name: "a", Comment: "#", Content: "x\n", Absent: absent}
		if multiple := []Multiple{All, First, Last, ""}[random.IntN(4)]; multiple == All || multiple != "" && !absent {
			e = &Line{Place: place, Text: "new", Match: re(`^k=`), Multiple: multiple, Absent: absent}
		}
		first, err := e.Apply(text)
		if err != nil {
			t.Fatalf("%+v on %q: %v", e, text, err)
		}
		if second, err := e.Apply(first.Text); err != nil || second.Text != first.Text || !slices.Equal(others(text), others(first.Text)) {
			t.Fatalf("%+v on %q gives %q, then %q, %v", e, text, first.Text, second.Text, err)
		}
	}
}
