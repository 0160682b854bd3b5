package mode

import "testing"

func TestEachModeHasItsOwnName(t *testing.T) {
	for m := range Mode(len(names)) {
		if got := Parse(m.String()); got != m {
			t.Errorf("the name %q of mode %d leads to mode %d", m, m, got)
		}
	}
	if got := Parse("rehearse"); got != None {
		t.Errorf("an unknown name leads to %q", got)
	}
}
