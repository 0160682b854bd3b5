package programs

import (
	"strings"
	"testing"
)

func TestSourcesAreNarrowerIfTheyAdmitOnlyAPart(t *testing.T) {
	t.Parallel()
	split := func(list string) []string { return strings.FieldsFunc(list, func(r rune) bool { return r == ',' }) }
	for _, c := range []struct {
		previous, next string
		want           bool
	}{
		{"any", "10.0.0.7", true},
		{"any", "0.0.0.0/0", true},
		{"any", "any port 53", true},
		{"10.0.0.0/8", "10.1.0.0/16,10.2.0.1", true},
		{"10.0.0.7,10.0.0.8", "10.0.0.8", true},
		{"10.0.0.7", "", true},
		{"2001:db8::/32", "2001:db8::1", true},
		{"any", "any", false},
		{"10.0.0.7", "any", false},
		{"10.0.0.7", "10.0.0.8", false},
		{"10.0.0.7", "10.0.0.7/32", false},
		{"10.0.0.0/16", "10.0.0.0/8", false},
		{"10.0.0.0/8", "10.0.0.7,192.0.2.1", false},
		{"0.0.0.0/0", "2001:db8::1", false},
		{"any port 53", "10.0.0.7", false},
	} {
		if got := isNarrower(split(c.next), split(c.previous)); got != c.want {
			t.Errorf("from %q to %q: got %t", c.previous, c.next, got)
		}
	}
}
