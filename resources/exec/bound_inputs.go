package exec

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
	inputfiles "github.com/settle-cm/settle/providers/inputs"
)

// boundInputs implements model.BoundInputs.
type boundInputs struct{ c *command }

func (b boundInputs) Read(ctx context.Context, outputs *fileset.Outputs) (list []model.BoundInput) {
	c, key := b.c, b.c.inputs.Key(false)
	who, err := c.account()
	if err != nil && c.cwd == "" { // it runs in the home directory of a user who does not exist yet
		return nil
	}
	id, dir := c.inputs.ref.String(), c.dir(who)
	for n, text := range c.inputs.patterns {
		if !outputs.Contains(fileset.Parse(dir, text).Base, true) {
			digest := c.inputs.sumSources(ctx, dir, text, outputs)
			list = append(list, model.BoundInput{Key: id + " " + strconv.Itoa(n), Digest: digest, Change: id + ": its input " + text + " changed"})
		}
	}
	for _, in := range slices.Concat(c.readVariables(key, who), c.readDotenv(key, who)) {
		if !in.isOfJob {
			change := id + ": " + cmp.Or(in.reason, "$"+in.variable+" changed")
			list = append(list, model.BoundInput{Key: id + " " + in.key, Digest: in.digest, Change: change, IsUnset: in.isUnset || in.isOmitted()})
		}
	}
	return list
}

// sumSources returns the digest of the files that one item of `inputs` matches, except outputs. An item that cannot be read
// has the same digest as an item without files, because a dependency may still write it.
func (i *inputs) sumSources(ctx context.Context, dir, text string, outputs *fileset.Outputs) string {
	const none = "none"
	q := i.newQuery(dir, nil, i.Key(false))
	q.Patterns, q.Loop = []string{text}, ""
	found, err := i.Find(ctx, q)
	if err != nil || found.Sum == "" {
		return none
	}
	isOutput := func(path string) bool { return outputs.Contains(path, false) }
	sum, empty := found.SumExcept(isOutput), found.SumExcept(func(string) bool { return true })
	hiddenSum := empty
	if inputfiles.CoversHidden(text) {
		if hidden, err := found.FindHidden(ctx); err == nil {
			hiddenSum = hidden.SumExcept(isOutput)
		}
	}
	if sum == empty && hiddenSum == empty {
		return none
	}
	return sum + " " + hiddenSum
}
