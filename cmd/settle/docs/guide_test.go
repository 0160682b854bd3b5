//go:build unix

package docs

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	code = regexp.MustCompile(fenced.String() + "|`[^`]*`")
	bold = regexp.MustCompile(`(?s)\*\*(.+?)\*\*|\b__(.+?)__\b`)
	// term matches what may be bold in the guide: one or two words, where the page defines them.
	term = regexp.MustCompile(`^[a-z]+( [a-z]+)?$`)
)

// listGuide returns the pages of the guide in their reading order.
func listGuide(t *testing.T) []string {
	t.Helper()
	return slices.Concat(listPart(t, index, "Guide for a laptop"), listPart(t, index, "Guide for deployments"))
}

// findExceptions returns the bold sentences of a page, and "On servers" if the page has these words.
func findExceptions(text string) (found []string) {
	prose := code.ReplaceAllString(text, "CODE")
	for _, passage := range bold.FindAllStringSubmatch(prose, -1) {
		if !term.MatchString(passage[1] + passage[2]) {
			found = append(found, passage[0])
		}
	}
	if strings.Contains(prose, "On servers") {
		found = append(found, "On servers")
	}
	return found
}

func TestGuideHasNoBoldSentenceAndNothingOnServers(t *testing.T) {
	for _, name := range listGuide(t) {
		for _, found := range findExceptions(readFile(t, top, name)) {
			t.Errorf("%s has %q: write one plain sentence, or move the fact to the reference or to the second book", name, found)
		}
	}
}

func TestExceptionsAreFound(t *testing.T) {
	for name, c := range map[string]struct {
		page string
		want []string
	}{
		"defined terms":       {"A **guard** decides, and a **saved plan** binds.", nil},
		"patterns":            {"`src/**` and `**/*.c`\n```yaml\ninputs: [a/**, b/**]\n```\n", nil},
		"a sentence":          {"Text. **Never do that.** Text.", []string{"**Never do that.**"}},
		"one word":            {"**Careful!**", []string{"**Careful!**"}},
		"a clause":            {"So **always apply as the same user**, please.", []string{"**always apply as the same user**"}},
		"two lines with code": {"**Give it\n`inputs`.**", []string{"**Give it\nCODE.**"}},
		"underscores":         {"__Never do that.__", []string{"__Never do that.__"}},
		"after an example":    {"```sh\na\n```\n**Never do that.**\n```sh\nb\n```\n", []string{"**Never do that.**"}},
		"a section":           {"# A\n\n## On servers\n", []string{"On servers"}},
	} {
		if got := findExceptions(c.page); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestEachPageOfTheGuideLeadsOn(t *testing.T) {
	guide := listGuide(t)
	nextPages := append(slices.Clone(guide[1:]), index)
	for i, name := range guide {
		text := strings.TrimSpace(readFile(t, top, name))
		lastLine := text[strings.LastIndex(text, "\n")+1:]
		if !slices.ContainsFunc(listLinks(name, lastLine), func(to target) bool { return to.file == nextPages[i] }) {
			t.Errorf("the last line of %s does not link to %s: %s", name, nextPages[i], lastLine)
		}
	}
}
