//go:build unix

package docs

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/settle-cm/settle/testdata/tier"
)

// The folders of the manual's two books, and their index pages.
const (
	firstBook   = "cmd/settle/docs"
	secondBook  = firstBook + "/servers"
	index       = firstBook + "/README.md"
	serverIndex = secondBook + "/README.md"
)

var (
	link      = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	fenced    = regexp.MustCompile("(?ms)^```.*?^```$")
	heading   = regexp.MustCompile(`(?m)^#+ (.+)$`)
	tableRow  = regexp.MustCompile(`(?m)^\|.*`)
	firstCell = regexp.MustCompile(`(?m)^\|[^|\n]*`)
	notInSlug = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
	invisible = regexp.MustCompile("(?s:<!--.*?-->)|(?m:^```.*)|" + link.String())
)

func readFile(t *testing.T, dir, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// listFiles returns the files that match a pattern, as paths from the repository's top.
func listFiles(t *testing.T, pattern string) []string {
	t.Helper()
	names, err := fs.Glob(os.DirFS(top), pattern)
	if err != nil || len(names) == 0 {
		t.Fatalf("%d files match %s, %v", len(names), pattern, err)
	}
	return names
}

// listFirstBook returns the pages of the first book, with its index.
func listFirstBook(t *testing.T) []string {
	t.Helper()
	return slices.Concat(listFiles(t, firstBook+"/*.md"), listFiles(t, firstBook+"/reference/*.md"))
}

// target is the file and the heading that a link leads to.
type target struct{ file, anchor string }

// listLinks returns the targets of the relative links in text, which is a part of the page name.
func listLinks(name, text string) (targets []target) {
	for _, found := range link.FindAllStringSubmatch(fenced.ReplaceAllString(text, ""), -1) {
		file, anchor, _ := strings.Cut(found[1], "#")
		switch {
		case file == "":
			targets = append(targets, target{name, anchor})
		case !strings.Contains(file, "://"):
			targets = append(targets, target{path.Join(path.Dir(name), file), anchor})
		}
	}
	return targets
}

// listPart returns the pages that an index page lists under a heading.
func listPart(t *testing.T, page, part string) (names []string) {
	t.Helper()
	_, text, _ := strings.Cut(readFile(t, top, page), "\n## "+part+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	for _, to := range listLinks(page, text) {
		names = append(names, to.file)
	}
	if len(names) == 0 {
		t.Fatalf("%s has no pages under %s", page, part)
	}
	return names
}

// countWords counts the words that a reader sees, also those of the examples.
func countWords(text string) (n int) {
	for word := range strings.FieldsSeq(invisible.ReplaceAllString(text, "")) {
		if strings.ContainsFunc(word, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) {
			n++
		}
	}
	return n
}

func TestIndexListsEveryPageOnce(t *testing.T) {
	topics := map[string]bool{}
	for page, names := range map[string][]string{
		index:       listFirstBook(t),
		serverIndex: slices.Concat(listFiles(t, secondBook+"/*.md"), listFiles(t, "cmd/settle-fleet/docs/*.md")),
	} {
		listed := map[string]int{}
		for _, to := range listLinks(page, strings.Join(firstCell.FindAllString(readFile(t, top, page), -1), "\n")) {
			listed[to.file]++
		}
		for _, name := range slices.DeleteFunc(names, func(name string) bool { return name == page }) {
			if topics[path.Base(name)] {
				t.Errorf("%s has the name of another page, so settle help and the packages would lose one", name)
			}
			topics[path.Base(name)] = true
			if listed[name] != 1 {
				t.Errorf("%s lists %s %d times", page, name, listed[name])
			}
		}
	}
}

func TestIndexListsEveryExample(t *testing.T) {
	listed := slices.Concat(listPart(t, index, "Examples"), listPart(t, serverIndex, "Examples"))
	for _, name := range listFiles(t, "manifests/examples/[^.]*") {
		if !slices.Contains(listed, name) && !slices.Contains(listed, name+".yaml") && path.Base(name) != "work" { // the examples write there
			t.Errorf("the index lacks %s", name)
		}
	}
}

// The words are counted as wc -w does, with the markup and the comments.
func TestReadmeIsShortAndBeginsWithCommands(t *testing.T) {
	text := readFile(t, top, "README.md")
	if n := len(strings.Fields(text)); n > 1100 {
		t.Errorf("the README has %d words, want at most 1,100: move a fact to the page that owns it", n)
	}
	for end, wanted := range map[string][]string{
		"\n## ":        {"creates:", "refreshonly:", "subscribe:", "$ settle apply", "go run ./cmd/settle", "go install", "go test -vet=off ./..."},
		"\n## Servers": {"$ settle task", "uses: settle-cm/settle", "provision:", "--ask-helpers"},
	} {
		beginning, _, _ := strings.Cut(text, end)
		for _, want := range wanted {
			if !strings.Contains(beginning, want) {
				t.Errorf("the README lacks %q before %q", want, end)
			}
		}
	}
}

func TestCellsAreShort(t *testing.T) {
	for name, text := range pages(t) {
		if !strings.Contains(name, "/docs/") {
			continue
		}
		for _, row := range tableRow.FindAllString(text, -1) {
			for cell := range strings.SplitSeq(row, " | ") {
				if n := countWords(cell); n > 40 {
					t.Errorf("%s has a cell of %d words, and 40 are allowed: write it as prose: %s", name, n, cell)
				}
			}
		}
	}
}

// The packages have another layout than the repository, so their links are checked there.
func TestInstalledPagesHaveNoDeadLink(t *testing.T) {
	tier.RequireLong(t, "it computes for seconds")
	dir := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), filepath.Join(top, ".packaging", "docs"), dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	names, err := fs.Glob(os.DirFS(dir), "docs/*.md")
	if err != nil || len(names) == 0 {
		t.Fatalf("%d pages, %v", len(names), err)
	}
	for _, name := range append(names, "README.md", "CHANGELOG.md") {
		for _, to := range listLinks(name, readFile(t, dir, name)) {
			if _, err := fs.Stat(os.DirFS(dir), to.file); err != nil {
				t.Errorf("%s: a link leads nowhere: %v", name, err)
			} else if to.anchor != "" && !hasHeading(readFile(t, dir, to.file), to.anchor) {
				t.Errorf("%s: %s has no heading #%s", name, to.file, to.anchor)
			}
		}
	}
}

func hasHeading(text, anchor string) bool {
	return slices.ContainsFunc(heading.FindAllStringSubmatch(fenced.ReplaceAllString(text, ""), -1), func(found []string) bool {
		return strings.ReplaceAll(notInSlug.ReplaceAllString(strings.ToLower(found[1]), ""), " ", "-") == anchor
	})
}
