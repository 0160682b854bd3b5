package manifests_test

import (
	"fmt"
	"strings"
	"testing"
)

// A type or a condition may quote a part of a value, or the value in another case.
func TestProblemsShowNoPartOfASecret(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ secret, properties string }{
		{"Zq7wert:Kx9pass", `user: "${var.s}"`},
		{"Zq7wert:Kx9pass", `path: "${var.s}"`},
		{"Zq7wert:Kx9pass", `when: 'int(split(var.s, ":")[0]) > 0'`},
		{"Zq7wertKx9pass", `when: 'int(upper(var.s)) > 0'`},
		{"Zq7wert[Kx9pass", `when: '"a" matches var.s'`},
		{"&a Zq7wert:Kx9pass", "path: *a"},
		{"Zq7wert,Kx9pass\n  d: {type: list, default: '${var.s}'}", `returns: "${var.d}"`},
		{"*Zq7wertKx9pass", ""},
		{"!Zq7wertKx9pass", ""},
		{"@Zq7wertKx9pass", ""},
		{"Zq7wert${var.Kx9pass", ""},
	} {
		_, problems := load("m.yaml", "vars:\n  s:\n    secret: true\n    default: "+tt.secret+"\nresources:\n- exec:\n  - a: {"+tt.properties+"}\n")
		if shown := strings.ToLower(fmt.Sprintf("%#v", problems)); len(problems) == 0 || strings.Contains(shown, "zq7w") || strings.Contains(shown, "kx9p") {
			t.Errorf("%s with {%s}: %s", tt.secret, tt.properties, shown)
		}
	}
}
