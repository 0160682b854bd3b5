package manifests_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// wide returns a manifest of n publishers, each with n subscribers. The references
// are written out for each resource, or stand behind one anchor.
func wide(n int, writtenOut bool) string {
	refs := make([]string, n)
	for i := range refs {
		refs[i] = fmt.Sprintf("exec#p%d", i)
	}
	list := "[" + strings.Join(refs, ", ") + "]"
	var b strings.Builder
	if !writtenOut {
		fmt.Fprintf(&b, "x-all: &all %s\n", list)
		list = "*all"
	}
	b.WriteString("resources:\n- exec:\n")
	for i := range n {
		fmt.Fprintf(&b, "  - p%d: {command: 'true'}\n  - s%d: {command: 'true', refreshonly: true, subscribe: %s}\n", i, i, list)
	}
	return b.String()
}

func TestAMillionEdgesLoad(t *testing.T) {
	tier.RequireLong(t, "it takes seconds")
	t.Parallel()
	loadWide(t, wide(1000, false)) // CI runs the benchmark once, which loads the other form
}

func loadWide(t testing.TB, text string) {
	t.Helper()
	m, problems := load("m.yaml", text)
	if m == nil {
		t.Fatal(problems)
	}
	edges := 0
	for i := range m.Resources {
		edges += len(m.Resources[i].Upstream)
	}
	if edges != 1_000_000 {
		t.Errorf("%d edges", edges)
	}
}

// The bar for the written form is the time that yaml.v3 needs for the tree, and
// half of it again.
func BenchmarkLoadAMillionEdges(b *testing.B) {
	for name, writtenOut := range map[string]bool{"written-out": true, "by-an-anchor": false} {
		text := wide(1000, writtenOut)
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				loadWide(b, text)
			}
		})
	}
}

// The limit of references keeps a short text from becoming billions of edges.
func TestTooManyReferencesAreRefused(t *testing.T) {
	t.Parallel()
	list := "[" + strings.Repeat("exec#a, ", 1000) + "]"
	for name, resource := range map[string]string{
		"aliases of a list":    "{<<: *base, require: *all}",
		"aliases of a map":     "{<<: *links}",
		"a list of aliases":    "{require: [*all, *all]}",
		"in another property":  "{environment: *all}",
		"under a key of a map": "{environment: {require: *all}}",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var b strings.Builder
			fmt.Fprintf(&b, "x-all: &all %s\nx-links: &links {subscribe: %s}\nx-base: &base {tries: 1}\nresources:\n- exec:\n", list, list)
			for i := range 5000 {
				fmt.Fprintf(&b, "  - r%d: %s\n", i, resource)
			}
			_, problems := load("m.yaml", b.String())
			if len(problems) != 1 || !strings.Contains(problems.Error(), "more than 2,000,000 references") && !strings.Contains(problems.Error(), "too many aliases") {
				t.Errorf("%.300s", problems.Error())
			}
		})
	}
}
