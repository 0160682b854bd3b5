package exec

import (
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
			list = append(list, model.BoundInput{
				Key: id + " " + strconv.Itoa(n), Digest: c.sumBoundFiles(ctx, dir, text, outputs),
				Change: id + ": its input " + text + " changed (exclude a cache or a report with !, and declare a build's generates)",
			})
		}
	}
	for _, in := range slices.Concat(c.readVariables(key, who), c.readDotenv(key, who)) {
		if !in.isPerJob {
			change := id + ": " + in.reason
			if in.variable != "" {
				change = id + ": $" + in.variable + ` changed (if it may differ in each job, add "!$` + in.variable + `" to inputs)`
			}
			list = append(list, model.BoundInput{Key: id + " " + in.key, Digest: in.digest, Change: change, IsUnset: in.isEmpty || in.isOmitted()})
		}
	}
	return list
}

// sumBoundFiles returns the digest of the files that one item of `inputs` matches, except outputs. It returns "" if there are
// none, or if the item cannot be read: a dependency may still write it, and otherwise the command fails at its turn.
func (c *command) sumBoundFiles(ctx context.Context, dir, text string, outputs *fileset.Outputs) string {
	q := c.inputs.newQuery(dir, nil, c.inputs.Key(false))
	q.Patterns, q.Loop = []string{text}, ""
	found, err := c.inputs.Find(ctx, q)
	if err != nil || found.Sum == "" {
		return ""
	}
	sum := c.w.sumWithoutOutputs(dir, &found, outputs)
	if inputfiles.CoversHidden(text) {
		if hidden, err := found.FindHidden(ctx); err == nil {
			sum += c.w.sumWithoutOutputs(dir, &hidden, outputs)
		}
	}
	if linked, err := found.FindLinked(ctx); err == nil && linked.Sum != "" {
		sum += c.w.sumWithoutOutputs(dir, &linked, outputs)
	}
	return sum
}

// sumWithoutOutputs caches Found.SumExcept, because many commands may list the same headers.
func (w *world) sumWithoutOutputs(dir string, found *inputfiles.Found, outputs *fileset.Outputs) string {
	key := boundFiles{dir, found.Sum, outputs}
	sum, isKnown := w.boundSums.Load(key)
	if !isKnown {
		sum = found.SumExcept(func(path string) bool { return outputs.Contains(path, false) })
		w.boundSums.Store(key, sum)
	}
	text, _ := sum.(string)
	return text
}

// boundFiles is a key of world.boundSums.
type boundFiles struct {
	dir, sum string
	outputs  *fileset.Outputs
}
