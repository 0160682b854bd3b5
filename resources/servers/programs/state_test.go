//go:build unix

package programs_test

import (
	"testing"
)

func TestEquivalentOutputNeedsNoChange(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.load()
		if f.check(f.loaded[0].Spec) {
			f.t.Error("a change is planned")
		}
	}, []row{
		{name: "a padded number", declared: "size: 7", get: "present 'size= 007'"},
		{name: "a boolean as a switch", declared: "shiny: true", get: "present shiny=ON"},
		{name: "a boolean as a database prints it", declared: "shiny: true", get: "present shiny=t"},
		{name: "a list in another order", declared: "items: [x, z]", get: "present items=z items=x items=z"},
		{name: "a map in another order", declared: "labels: {a: 1, b: 2}", get: `present 'labels={"b":2, "a":1}'`},
		{
			name:     "a map as lines",
			typeKeys: "maps: lines", declared: "labels: {a: 1, b: [2]}",
			get: "present 'labels=b=[2]' labels=a=1",
		},
		{
			name:     "JSON in place of lines",
			typeKeys: "maps: lines", declared: "labels: {a: 1}",
			get: `present 'labels={"a":1}'`,
		},
		{
			name:     "one JSON object",
			declared: "size: 7, items: [x, {k: 1}]",
			get:      `say '{"ensure":"present","size":7,"items":[{"k":1},"x"]}'`,
		},
		{name: "undeclared properties", get: "present color=red size="},
		{name: "a property with compare: false", declared: "backup: true", get: "present"},
		{name: "the script compares the value", declared: "color: red", get: "present color=f00 @same=color"},
		{name: "absent as declared", declared: "ensure: absent", get: "absent", want: "Traces: gone a"},
	})
}

func TestWrongOutputIsExplained(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.load()
		_, err := f.loaded[0].Spec.Check(f.t.Context(), f.ask)
		f.note("message", err, nil)
	}, []row{
		{name: "no output", want: "types/thing/thing.sh get: it printed nothing"},
		{name: "no ensure", get: "say color=red", want: "either ensure=present or ensure=absent"},
		{name: "a stray line", get: "present s3cret", want: "line 2 of its output", not: "s3cret"},
		{name: "broken JSON", get: "say '{x'", want: "not valid JSON at byte 2"},
		{name: "a JSON array", get: "say '[]'", want: "not one JSON object"},
		{name: "a misspelled property", get: "present colour=red", want: `did you mean "color"?`},
		{name: "an unknown directive", get: "present @xxxxxx=", want: "the names with @ are"},
		{name: "a declared property is missing", declared: "color: red", get: "present", want: "did not print color"},
		{name: "a string twice", get: "present color=a color=b", want: "color 2 times"},
		{name: "a map in two lines", get: "present labels=a labels=b", want: "add maps: lines"},
		{name: "a map entry without a value", typeKeys: "maps: lines", get: "present labels=a", want: "KEY=VALUE"},
		{name: "a word for a number", get: "present size=s3cret", want: "for size is not", not: "s3cret"},
		{name: "@same for no property", get: "present @same=x", want: "without the name of a property"},
		{name: "@former for no property", get: "present @former=x", want: "@former in a wrong form"},
		{name: "@former for ensure", get: "present @former=ensure=absent", want: "@former in a wrong form"},
		{name: "an infinite metric", get: "present @metric=age=Inf", want: "@metric in a wrong form"},
		{name: "@loses with a relative path", get: "absent @loses=data", want: "relative path"},
		{name: "@dump without a command", get: "absent @dump=", want: "@dump needs the command"},
		{name: "a failure", get: "say first last >&2; exit 3", want: "get: exit 3: last", not: "first"},
		{
			name:     "a failure of a sensitive resource",
			declared: "sensitive: true", get: "say s3cret >&2; exit 3",
			want: "get: exit 3", not: "s3cret",
		},
	})
}
