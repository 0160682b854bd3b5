package checkout

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// ReadAuthorship sets c.Authorship, which identifies the commit after a rebase. Read omits this because few runs need it.
func (c *Dir) ReadAuthorship(ctx context.Context) {
	if own := c.listAuthorships(ctx, "--max-count=1"); len(own) > 0 {
		c.Authorship = own[0]
	}
}

// HasCopy reports whether the history contains a commit with the given author, author date and subject, such as a rebased
// copy.
func (c *Dir) HasCopy(ctx context.Context, of model.Authorship) bool {
	return slices.ContainsFunc(c.listAuthorships(ctx), func(a model.Authorship) bool {
		return a.Sum == of.Sum && a.Committed >= of.Committed
	})
}

func (c *Dir) listAuthorships(ctx context.Context, options ...string) (all []model.Authorship) {
	if c.Commit == "" {
		return nil
	}
	log := []string{"log", "--no-show-signature", "--encoding=UTF-8", "--format=%ct %at %an <%ae> %s"}
	text, _ := c.ask(ctx, slices.Concat(log, options, []string{c.Commit, "--"})...) // on error, the list is empty
	for line := range strings.Lines(text) {
		seconds, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if committed, err := strconv.ParseInt(seconds, 10, 64); err == nil {
			all = append(all, model.Authorship{Sum: fmt.Sprintf("%x", sha256.Sum256([]byte(rest))), Committed: committed})
		}
	}
	return all
}
