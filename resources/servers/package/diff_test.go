package pkg

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/packages"
)

func TestDependenciesTakeOneLine(t *testing.T) {
	m := Manager{Compare: strings.Compare, SplitName: func(name string) (string, string) { return name, "" }}
	r := &resource{targets: []target{{name: "nginx"}}}
	own, a, b := packages.Change{Name: "nginx", New: "1"}, packages.Change{Name: "a", New: "1"}, packages.Change{Name: "b", New: "1"}
	upgrade := packages.Change{Name: "ssl", Old: "1", New: "2"}
	for _, tt := range []struct {
		name    string
		changes []packages.Change
		want    string
		alters  bool
	}{
		{"one dependency is one line already", []packages.Change{a, own}, "", false},
		{"new dependencies", []packages.Change{a, b, own}, "+ nginx 1\n+ with a, b", false},
		{"upgrades share the line", []packages.Change{a, upgrade, own}, "+ nginx 1\n~ with a, and upgrades of ssl", true},
		{"only upgrades", []packages.Change{upgrade, {Name: "c", Old: "1", New: "2"}, own}, "+ nginx 1\n~ with upgrades of ssl, c", true},
		{"a removal keeps its line", []packages.Change{{Name: "apache2", Old: "2"}, a, b, own}, "- apache2 2\n+ nginx 1\n+ with a, b", true},
		{"a downgrade keeps its line", []packages.Change{{Name: "ssl", Old: "2", New: "1"}, a, b, own}, "~ ssl 2 -> 1\n+ nginx 1\n+ with a, b", true},
		{"a repair keeps its line", []packages.Change{{Name: "c", Old: halfWay("1"), New: "1"}, a, b}, "~ c (1, half-way) -> 1\n+ with a, b", true},
	} {
		if got := r.abridge(m, nil, tt.changes); got.Diff != tt.want || got.Alters != tt.alters {
			t.Errorf("%s: alters is %t, and the diff is\n%s", tt.name, got.Alters, got.Diff)
		}
	}
}
