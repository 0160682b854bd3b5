package exec

import (
	"strings"
	"testing"
)

func TestListInheritedNames(t *testing.T) {
	for text, want := range map[string]string{
		`A=1; export B=$A;C=2; echo $A $B $C $D`:   "D",
		`[ -n "$A" ] || A=debug; echo $A`:          "A",
		`A="x $A"; B=$(echo $B); C=${C:-1}`:        "A B C",
		`A=$AB; echo $A`:                           "AB",
		`for f in $A; do echo $f; done`:            "A",
		`for f in a $f; do true; done`:             "f",
		`while read -r a b; do echo $a $b; done`:   "",
		`echo read A; x=$(y=1; echo $y $A); ls $x`: "A",
	} {
		c := command{shell: true}
		c.text.filled = text
		if got := strings.Join(c.listInheritedNames(), " "); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
