package payload

import (
	"runtime"
	"strings"
	"testing"
)

// openForThree opens a project whose hosts a, b and c each need a load, and read the variable zone of host a.
func openForThree(t *testing.T, valuesOfC string) *Payload {
	t.Helper()
	previous := runtime.GOMAXPROCS(maxPreloads)
	t.Cleanup(func() { runtime.GOMAXPROCS(previous) })
	return openValid(t, files{
		"settle.yaml": "vars: {zone: none}\n" + declares("exec", `"${inventory.name}": {command: "echo ${inventory.hosts.a.vars.zone}"}`),
		"hosts.yaml":  "hosts: {a: {vars: {zone: north}}, b: {}, c: {vars: {" + valuesOfC + "}}}\n",
	}, func(_ *testing.T, o *Options) { o.Sources = []string{"hosts.yaml"} })
}

func TestEachHostGetsItsOwnLoad(t *testing.T) {
	p := openForThree(t, "")
	for _, name := range []string{"a", "b", "c"} {
		if got := p.checked[name].Manifest.Resources[0].Name; got != name {
			t.Errorf("host %s has the load of %s", name, got)
		}
	}
}

func TestWhenAPreloadIsUsed(t *testing.T) {
	for _, c := range []struct {
		name, valuesOfC string
		secrets         []string // marked by the load of host b
		isUsed          bool
	}{
		{name: "nothing has changed", isUsed: true},
		{name: "another variable has become secret", secrets: []string{"token"}, isUsed: true},
		{name: "a variable that it has read has become secret", secrets: []string{"zone"}},
		{name: "the host has large values", valuesOfC: "zone: " + strings.Repeat("x", maxPreloadedValueBytes)},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := openForThree(t, c.valuesOfC)
			ahead := preloader{payload: p, last: p.checked["a"]}
			if ahead.take(t.Context(), 1) == nil {
				t.Fatal("host b has no preload")
			}
			p.inspector.peers.setSecrets(c.secrets)
			if isUsed := ahead.take(t.Context(), 2) != nil; isUsed != c.isUsed {
				t.Errorf("the preload of host c is used: %v, want %v", isUsed, c.isUsed)
			}
		})
	}
}
