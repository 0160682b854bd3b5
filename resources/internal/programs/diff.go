package programs

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// showDiff adds the lines of @diff. Where they list the parts of one drift, a saved plan also allows
// fewer: an earlier resource may take some of them over, as a package does from an upgrade.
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
			c.FormerDiff, c.Diff = c.Diff, shown
			return // the refusal of a saved plan would quote a step
		}
	}
	if len(c.Causes) == 1 && len(c.drift) == 1 && c.lost == "" {
		c.Shared = work
	}
}

// mayHoldSecret reports whether the object may have a secret that the manifest no longer has.
// A secret property counts without a value too, because the last edit may have deleted that.
func (r *resource) mayHoldSecret() bool {
	isSecret := func(p program.Property) bool { return p.Secret }
	return slices.ContainsFunc(r.Properties, isSecret) || r.listSecrets() != "" || len(r.onceSecret) > 0
}
