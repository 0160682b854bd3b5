package archive

import (
	"errors"
	"io"
	"strings"

	"github.com/settle-cm/settle/model"
)

// A server may answer a download with its sign-in page and status 200. Without a checksum, only the first bytes show that,
// because many servers send archives with the Content-Type text/html.

// pageHeadSize is how many bytes are searched for the start of a web page.
const pageHeadSize = 512

var (
	pageStart = model.Pattern(`(?i)^\x{feff}?\s*((<\?xml[^>]*>|<!--(?s:.*?)-->)\s*)*<(!doctype\s+html|html)[\s>]`)
	pageName  = model.Pattern(`(?i)\.html?$`)

	errPage = errors.New("the server sent a web page, such as its sign-in page; " +
		"correct the url or the login, or set checksum if you want this page")
)

// refusesPage reports whether a web page counts as a failed download.
func (a *archive) refusesPage() bool {
	if a.request.Checksum.Hex != "" || !strings.HasPrefix(strings.ToLower(a.request.URL), "http") {
		return false
	}
	return !pageName().MatchString(a.path) && !pageName().MatchString(a.request.Address())
}

// hasKeptPage reports whether the file at path begins like a web page, and must therefore be downloaded again.
func (a *archive) hasKeptPage() bool {
	if !a.refusesPage() {
		return false
	}
	file, err := a.Disk.Open(a.path)
	if err != nil {
		return false
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, pageHeadSize))
	return pageStart().Match(head)
}

// pageGuard is a writer that fails with errPage if the content begins like a web page.
type pageGuard struct {
	to     io.Writer
	head   []byte
	isPage bool
}

func (g *pageGuard) Write(chunk []byte) (int, error) {
	if missing := pageHeadSize - len(g.head); missing > 0 {
		g.head = append(g.head, chunk[:min(len(chunk), missing)]...)
		g.isPage = pageStart().Match(g.head)
	}
	if g.isPage {
		return 0, errPage
	}
	return g.to.Write(chunk)
}
