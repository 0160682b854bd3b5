package parse_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

func parseDotenv(text string) (map[string]string, model.Problems) {
	values, sink := map[string]string{"EMPTY": ""}, entry.NewSink("settle.yaml")
	get := func(name string) (string, bool) { value, isSet := values[name]; return value, isSet }
	parse.Dotenv(".env", []byte(text), get, func(v parse.DotenvVariable) { values[v.Name] = v.Value }, sink)
	return values, sink.Problems()
}

func TestDotenvValues(t *testing.T) {
	for text, want := range map[string]string{
		"V=a":                        "a",
		"# note\n\n  export V = a  ": "a",
		"V=a b":                      "a b",
		"V=a # it's # a note":        "a",
		"V=a#b":                      "a#b",
		"V=#fff":                     "#fff",
		"V= # a note":                "",
		"V=":                         "",
		"V=1\nV=2":                   "2",
		"A.B=1\nV=a":                 "a",
		"\uFEFFV=a\r\nB=1\r\n":       "a",
		"\xff\xfeV\x00=\x00a\x00":    "a",
		"V=\"a\r\nb\"\r\n":           "a\nb",
		"V='a\nB=1'":                 "a\nB=1",
		`V="a # b" # a note`:         "a # b",
		`V="a\nb\r \"c\" \\ \$B \'"`: "a\nb\r \"c\" \\ $B '",
		`V='a\n $B "c"'`:             `a\n $B "c"`,
		`V=C:\new\dir`:               `C:\new\dir`,
		`V=a\$B`:                     "a$B",
		`V={"a": 1}`:                 `{"a": 1}`,
		"V=5$ or 6$":                 "5$ or 6$",
		"B=1\nB_C=2\nV=$B_C/${B}_C":  "2/1_C",
		"B='$C'\nV=\"$B\"":           "$C",
		"V=a\nV=${V}b":               "ab",
		"V=${B:-b}${EMPTY:-e}$EMPTY": "be",
		"B=1\nV=${B:-b}${C:-}":       "1",
	} {
		values, problems := parseDotenv(text)
		if got, isSet := values["V"]; got != want || !isSet || len(problems) > 0 {
			t.Errorf("%q: got %q and %v, want %q", text, got, problems, want)
		}
	}
}

func TestDotenvErrorsHaveALineAndNoValue(t *testing.T) {
	for _, row := range []struct {
		text, message string
		line          int
	}{
		{"A=1\nV=pa$hunter", "not set", 2},
		{"V=$B\nB=hunter", "not set", 1},
		{"V=$2a$10$hunter", "expands only", 1},
		{"V=$(echo hunter)", "expands only", 1},
		{"V=${B-hunter}", "expands only", 1},
		{"V=`echo hunter`", "backtick", 1},
		{`V="C:\hunter"`, "unknown escape", 1},
		{"A='1\n2'\nV=\"hunter\nB=1", "not closed", 3},
		{`V="a"hunter`, "text follows", 1},
		{"A=1\r\nV: hunter\r\n", "not NAME=VALUE", 2},
		{"A=1\nV=hunter\x00", "", 2},
		{"V=hunter" + strings.Repeat("\nV=$V$V", 40), "larger than", 16},
	} {
		_, problems := parseDotenv(row.text)
		if len(problems) != 1 {
			t.Errorf("%q: got %v", row.text, problems)
			continue
		}
		p := problems[0]
		if p.File != ".env" || p.Line != row.line {
			t.Errorf("%q: got %s, want line %d", row.text, p.Pos, row.line)
		}
		if advice := p.Advice.String(); !strings.Contains(advice, row.message) || strings.Contains(advice, "hunter") {
			t.Errorf("%q: got %q, want %q", row.text, advice, row.message)
		}
	}
}
