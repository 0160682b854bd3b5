package kit

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestTheDiffOfAnEditIsThatOfTheWholeFile(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for range 3000 {
		lines := make([]string, random.IntN(80))
		for i := range lines {
			lines[i] = fmt.Sprintf("line %d\n", i)
		}
		if len(lines) > 0 && random.IntN(4) == 0 {
			lines[0] = "\n"
		}
		before := strings.Join(lines, "")
		for n := range 1 + random.IntN(2) {
			at := random.IntN(len(lines) + 1)
			added := []string{fmt.Sprintf("line %d%d new\n", at, n)}[:random.IntN(2)]
			lines = slices.Replace(lines, at, min(at+random.IntN(2), len(lines)), added...)
		}
		after := strings.Join(lines, "")
		if random.IntN(4) == 0 {
			before = strings.TrimSuffix(before, "\n")
		}
		got := (&Env{}).Diff(File{Path: "f", Exists: true, Text: before}, after, false)
		if want := (Differ{}).Unified("f", "f", before, after); got != want {
			t.Fatalf("%q to %q:\n%s\nwant:\n%s", before, after, got, want)
		}
	}
}
