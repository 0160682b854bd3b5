package resolve

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

// A plain path under `generates` may be a directory, in which a pattern such as **/*.h may match a file. If that held between
// the items of loops, each item of a pattern rule would wait for all others. This file decides when such a path is a file.

// loopIndex has the relations between the loops of a manifest. A loop is identified by the result of findLoop.
type loopIndex struct {
	consumers map[model.Pos]map[model.Pos]bool // for each loop, the loops whose items name one of its outputs
	found     map[loopPattern][]*output        // the results of listForLoop
}

// loopPattern is a pattern that the items of a loop read.
type loopPattern struct {
	fileset.Pattern
	loop model.Pos
}

// findLoop returns the position that all items of the resource's loop share, or the zero value outside a loop.
func findLoop(r *model.Resource) model.Pos {
	if r.Origin.IsLoopItem {
		return r.Pos
	}
	return model.Pos{}
}

// chainLoops fills loopIndex.consumers.
func (x *outputIndex) chainLoops(resources []model.Resource, readers []entry.ReadPath) {
	for _, r := range readers {
		if !resources[r.Resource].Origin.IsLoopItem || r.Input.Rest != "" {
			continue
		}
		if outputs := x.byPrefix[literalPrefix(r.Input.Pattern)]; len(outputs) > 0 {
			from := outputs[0].loop
			x.loops.consumers = entry.Put(x.loops.consumers, from, entry.Put(x.loops.consumers[from], resources[r.Resource].Pos, true))
		}
	}
}

// listChain returns a loop and its consumers, also the indirect consumers.
func (l *loopIndex) listChain(loop model.Pos) map[model.Pos]bool {
	chain := map[model.Pos]bool{loop: true}
	for queue := []model.Pos{loop}; len(queue) > 0; queue = queue[1:] {
		for consumer := range l.consumers[queue[0]] {
			if !chain[consumer] {
				chain[consumer], queue = true, append(queue, consumer)
			}
		}
	}
	return chain
}

// listForLoop is like listOverlapping for a reader in a loop. The plain output of another item counts as a file if it has a
// file extension, or if it belongs to the same loop or to a later stage of that loop.
func (x *outputIndex) listForLoop(p fileset.Pattern, loop model.Pos) []*output {
	all := x.listOverlapping(p)
	if loop == (model.Pos{}) || p.Rest == "" { // a plain input overlaps only with the outputs that it names
		return all
	}
	key := loopPattern{p, loop}
	outputs, isKnown := x.loops.found[key]
	if isKnown {
		return outputs
	}
	chain := x.loops.listChain(loop)
	outputs = slices.DeleteFunc(slices.Clone(all), func(o *output) bool {
		if o.loop == (model.Pos{}) || o.Rest != "" {
			return false
		}
		return (chain[o.loop] || o.HasExtension()) && !newOutputMatch(o, p).isNamed
	})
	x.loops.found = entry.Put(x.loops.found, key, outputs)
	return outputs
}
