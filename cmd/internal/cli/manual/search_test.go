package manual

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
)

// The search filters the Markdown before it removes the markup, so it would miss a word such as [hold](undo.md)s.
func TestTheFilterKeepsEveryPassageForItsOwnWords(t *testing.T) {
	pages, count := os.DirFS("../../../settle/docs"), 0
	err := fs.WalkDir(pages, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".md") {
			return err
		}
		page, err := fs.ReadFile(pages, name)
		for _, b := range parse(string(page)) {
			for _, text := range b.listTexts(nil) {
				if count++; !slices.Contains(b.listTexts(listFragments(text)), text) {
					t.Errorf("%s has markup inside a word: %s", name, text)
				}
			}
		}
		return err
	})
	if err != nil || count == 0 {
		t.Fatalf("read %d passages: %v", count, err)
	}
}
