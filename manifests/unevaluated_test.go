package manifests_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// readSites returns a manifest with a map of the given size, and templates that read the whole map.
func readSites(size, lastPort int, readers ...string) (manifests.Source, []model.Type) {
	var text strings.Builder
	text.WriteString("vars:\n  sites:\n    default:\n")
	for n := 1; n < size; n++ {
		fmt.Fprintf(&text, "      s%d: {port: 80}\n", n)
	}
	fmt.Fprintf(&text, "      last: {port: %d}\nresources:\n", lastPort)
	for _, name := range readers {
		fmt.Fprintf(&text, "- file: [/%s: {jinja: site.j2}]\n", name)
	}
	return project(text.String(), map[string]string{"site.j2": "{{ sites.s1.port }}"}, nil)
}

func TestUnevaluatedDigestFollowsVariablesOfEverySize(t *testing.T) {
	t.Parallel()
	digestLast := func(size, lastPort int, readers ...string) model.Digest {
		m, problems, _ := manifests.Load(readSites(size, lastPort, readers...))
		if m == nil {
			t.Fatal(problems)
		}
		return m.Resources[len(readers)-1].Digests.Unevaluated
	}
	for _, size := range []int{3, 300} {
		alone := digestLast(size, 80, "a")
		if digestLast(size, 80, "b", "a") != alone {
			t.Errorf("%d entries: another reader changes the digest", size)
		}
		if digestLast(size, 81, "b", "a") == alone {
			t.Errorf("%d entries: an edit of the variable keeps the digest", size)
		}
	}
}

// Holds of earlier releases store this digest, so another value would look like an edit.
func TestUnevaluatedDigestIsStable(t *testing.T) {
	t.Parallel()
	m, problems, _ := manifests.Load(readSites(100, 80, "a"))
	if m == nil {
		t.Fatal(problems)
	}
	const want = "79ce1446ad3f0fbf3bceb31627884105"
	if got := fmt.Sprintf("%x", m.Resources[0].Digests.Unevaluated); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
