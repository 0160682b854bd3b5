package programs

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// showDiff adds the `@diff` lines to the diff. If the only cause is a single `@drift`, a saved plan also accepts a subset
// of the lines, because an earlier resource may do part of the work, such as one package of a system upgrade.
func (r *resource) showDiff(c *change, lines []string) {
	if c.Action == model.NoAction || len(lines) == 0 {
		return
	}
	ofProperties := c.Diff
	work := &model.SharedWork{AlwaysKnown: true}
	for _, line := range lines {
		c.Show("", line)
		work.Steps = append(work.Steps, line+" of "+r.id)
	}
	if r.sensitive {
		return
	}
	if r.mayHoldSecret() {
		shown := ofProperties + kit.HideRemovedLines(c.Diff[len(ofProperties):], r.env.Redact)
		if shown != c.Diff {
			c.FullDiff, c.Diff = c.Diff, shown
			return // no c.Shared: a stale-plan error would quote the unredacted lines
		}
	}
	if len(c.Causes) == 1 && len(c.drift) == 1 && c.lost == "" {
		c.Shared = work
	}
}

// mayHoldSecret reports whether the object may contain a secret that the manifest no longer declares. An unset secret
// property counts too, because its value may just have been deleted.
func (r *resource) mayHoldSecret() bool {
	isSecret := func(p program.Property) bool { return p.Secret }
	return slices.ContainsFunc(r.Properties, isSecret) || len(r.listSecrets()) > 0 || len(r.onceSecret) > 0
}
