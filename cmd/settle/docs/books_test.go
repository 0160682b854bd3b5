//go:build unix

package docs

import (
	"path"
	"slices"
	"strings"
	"testing"
)

// serverSection is the heading under which a page of the first book may link to the second book.
const serverSection = "\n## On servers\n"

// listEarlyLinks returns the pages of the second book that a page links to, except from a last section "On servers".
// The fleet's pages belong to the second book.
func listEarlyLinks(name, text string) (files []string) {
	text = fenced.ReplaceAllString(text, "")
	if before, after, _ := strings.Cut(text, serverSection); !heading.MatchString(after) {
		text = before
	}
	for _, to := range listLinks(name, text) {
		if dir := path.Dir(to.file); dir == secondBook || dir == "cmd/settle-fleet/docs" {
			files = append(files, path.Base(to.file))
		}
	}
	return files
}

func TestFirstBookLinksToServersOnlyFromALastSection(t *testing.T) {
	for _, name := range listFiles(t, firstBook+"/*.md") {
		if files := listEarlyLinks(name, readFile(t, top, name)); name != index && len(files) > 0 {
			t.Errorf("%s links to %v: state the fact on the page, or move the link to a last section %q",
				name, files, strings.TrimSpace(serverSection))
		}
	}
}

func TestEarlyLinksAreFound(t *testing.T) {
	for name, c := range map[string]struct {
		page string
		want []string
	}{
		"within the book":      {"[a](exec.md#more) [b](#here)\n", nil},
		"in the last section":  {"# A" + serverSection + "[a](servers/ssh.md)\n", nil},
		"before that section":  {"[a](servers/jobs.md)" + serverSection + "[b](servers/ssh.md)\n", []string{"jobs.md"}},
		"another section last": {"# A" + serverSection + "[a](servers/ssh.md)\n## More\n", []string{"ssh.md"}},
		"another heading":      {"# A\n## More\n[a](servers/ssh.md#hosts)\n", []string{"ssh.md"}},
		"the fleet":            {"[a](../../settle-fleet/docs/fleet.md)\n", []string{"fleet.md"}},
	} {
		if got := listEarlyLinks(firstBook+"/a.md", c.page); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
