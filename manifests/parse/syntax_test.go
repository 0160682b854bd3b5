package parse_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
)

func TestKeyOverTheLimitOfYAMLIsNamed(t *testing.T) {
	long := "echo " + strings.Repeat("x", 1100)
	for _, tt := range []struct {
		name, text   string
		line, column int
	}{
		{"in a block", "exec:\n  - KEY: {}\n", 2, 3},
		{"in a map in brackets", "exec:\n  - {KEY: {}}\n", 2, 6},
		{"in a list in brackets", "exec: [short, KEY: {}]\n", 1, 15},
		{"in quotes", "exec:\n  - {short: {}, \"KEY\": {}}\n", 2, 17},
		{"in single quotes", "exec: [{'KEY': {}}]\n", 1, 9},
		{"in JSON", `{"exec":[{"a":{"command":"true"}},{"KEY":{"creates":"/x"}}]}`, 1, 36},
		{"in JSON over several lines", "{\n \"exec\": [\n  {\n   \"KEY\": {}\n  }\n ]\n}\n", 4, 4},
	} {
		t.Run(tt.name, func(t *testing.T) {
			sink := entry.NewSink("m.yaml")
			parse.Parse("m.yaml", []byte(strings.Replace(tt.text, "KEY", long, 1)), sink)
			p := sink.Problems()
			if len(p) != 1 || p[0].Line != tt.line || p[0].Column != tt.column || p[0].Message != "a name of more than 1,024 characters" {
				t.Errorf("%v, want one problem at %d:%d about the length of the name", p, tt.line, tt.column)
			}
		})
	}
}
