package programs

import (
	"strings"
	"testing"
)

func TestLastStateKeepsItsText(t *testing.T) {
	t.Parallel()
	const text = "url color @item=grants=a%3Db+to+c @item=grant=set @alerted"
	s := parseLastState(text)
	for _, row := range []struct{ name, got, want string }{
		{"whole", s.String(), text},
		{"secrets", s.secrets().String(), "url color"},
		{"items", s.items().String(), "@item=grants=a%3Db+to+c @item=grant=set"},
		{"itemsOf", strings.Join(s.itemsOf("grants"), "|"), "a=b to c"},
		{"withItem", lastState{}.withItem("grants", "a=b to c").String(), "@item=grants=a%3Db+to+c"},
		{"merge", s.secrets().merge(lastState{"url", stateCalm}).String(), "@calm color url"},
	} {
		if row.got != row.want {
			t.Errorf("%s: got %q, want %q", row.name, row.got, row.want)
		}
	}
}
