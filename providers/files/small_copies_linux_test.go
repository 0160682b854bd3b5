package files

import (
	"os"
	"testing"
)

func TestCopyDigestIsFoundOnlyForTheVerifiedVersion(t *testing.T) {
	const digestOfContent = "ed7002b439e9ac845f22357d822bac1444730fbdb6016d3ec9432297b9ec9f73"
	createCacheable(t, minCachedSize) // skips the test on other file systems
	edit := func(t *testing.T, path string) {
		t.Helper()
		writeKeepingSizeAndDate(t, path, "edited!")
	}
	holdOpen := func(t *testing.T, path string) {
		t.Helper()
		writer, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = writer.Close() })
	}
	for name, c := range map[string]struct {
		before, during, after func(*testing.T, string)
		differs               bool
		want                  string
	}{
		"untouched":             {want: digestOfContent},
		"different":             {differs: true},
		"open for writing":      {before: holdOpen},
		"edited while verified": {during: edit},
		"edited afterwards":     {after: edit},
	} {
		t.Run(name, func(t *testing.T) {
			path := createSparse(t, int64(len("content")))
			writeKeepingSizeAndDate(t, path, "content")
			step := func(action func(*testing.T, string)) {
				if action != nil {
					action(t, path)
				}
			}
			step(c.before)
			isSame, err := VerifyCopy(openAged(t, path), "content", func() (bool, error) {
				step(c.during)
				return !c.differs, nil
			})
			if isSame == c.differs || err != nil {
				t.Fatalf("VerifyCopy returned %v and %v", isSame, err)
			}
			step(c.after)
			have, err := Look(path)
			if got := FindCopyDigest(path, have); got != c.want || err != nil {
				t.Errorf("got %q and %v, want %q", got, err, c.want)
			}
		})
	}
}
