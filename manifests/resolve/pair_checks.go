package resolve

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/patterns"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/graph"
)

func (g *pairing) refuse(p *pair, message, suggestion string) {
	subject := entry.Subject{ID: g.IDs[p.closer], Property: entry.Closes}
	g.sink.RefuseValue(subject.Problem(p.pos, message, suggestion), g.Resources[p.closer].Origin.Values)
}

// addPair validates one reference under `closes`, and adds its pair.
func (g *pairing) addPair(link entry.Link, names *names) {
	ref, _ := model.ParseRef(link.Text)
	n, exists := names.indexes[ref]
	p := &pair{opener: n, closer: link.From, pos: link.Pos}
	opener, closer := &g.Resources[n], &g.Resources[link.From]
	_, lacksFact := closer.Spec.(*model.Waiting)
	switch {
	case !exists && (closer.Off != nil || lacksFact): // the opener exists on other hosts, or once the fact is read
	case !exists || opener.Type != closer.Type || opener == closer:
		g.refuse(p, link.Text+" is not the name of another command", "name one exec resource, without a pattern")
	case opener.IsOpener():
		g.refuse(p, opener.Pair.Closer+" closes "+opener.ID()+" already", "join both cleanups in one command")
	case opener.Pair != nil || closer.Pair != nil:
		g.refuse(p, "a command cannot both close one pair and open another", "split it into two commands")
	default:
		closer.Pair = &model.CommandPair{Opener: opener.ID(), Closer: closer.ID()}
		opener.Pair = closer.Pair
		opener.Undo.Stays, closer.Undo.Stays = false, false
		g.pairs = append(g.pairs, p)
		g.checkOpener(p)
	}
}

func (g *pairing) checkOpener(p *pair) {
	opener, closer := &g.Resources[p.opener], &g.Resources[p.closer]
	waiting, _ := opener.Spec.(*model.Waiting)
	if isEnabled := opener.Off == nil && (waiting == nil || !waiting.Decides); isEnabled && closer.Off != nil &&
		!closer.OffCause().IsUndecided {
		g.refuse(p, "its condition is false, so nothing would close "+opener.ID(), "give both commands the same when, or skip this one with onlyif")
	}
	property, has := g.NotForOpeners[p.opener]
	if !has {
		return
	}
	message := "it runs whenever something that depends on it may have work"
	suggestion := "move " + property.Name + " to the commands that require it"
	if property.Name == "undo" {
		message, suggestion = "an undo has nothing to take back", "write undo: skip, or leave it out"
	}
	subject := entry.Subject{ID: g.IDs[p.opener], Property: property.Name}
	g.sink.Refuse(subject.Problem(property.Pos, g.IDs[p.closer]+" closes this command, so "+message, suggestion))
}

// refuseUnused refuses an opener on which only its closer depends. It would never run, and the steps that were meant to
// require it would run without it. Resources that are off count as dependents, and so may a `for_each` without items.
func (g *pairing) refuseUnused() {
	for _, p := range g.pairs {
		isUsed := slices.ContainsFunc(g.downstream[p.opener], func(n int) bool { return n != p.closer })
		if !isUsed && !g.HasHiddenEdges && !g.hasOmittedDependent(&g.Resources[p.opener]) {
			g.refuse(p, "nothing else depends on "+g.IDs[p.opener]+", so it would never run",
				"add require: "+g.IDs[p.opener]+" to each step that has to run between the two")
		}
	}
}

// hasOmittedDependent reports whether a resource that exists only with other values may depend on r.
func (g *pairing) hasOmittedDependent(r *model.Resource) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(g.OmittedReferences)), func(text string) bool {
		pattern, isReference := model.ParseRef(text)
		pattern.Name = "*" + pattern.Name // inside a role, a reference lacks the instance's prefix
		return !isReference || patterns.Matches(pattern, r.Ref) || patterns.Matches(pattern, model.Ref{Type: r.Type, Name: r.Alias})
	})
}

// refuseCrossing refuses pairs that each have to stay open until the other is closed.
func (g *pairing) refuseCrossing() {
	component, _ := graph.Components(listUpstream(g.Resources))
	for _, p := range g.pairs {
		if at := slices.IndexFunc(p.inside, func(n int) bool { return component[n] == component[p.closer] }); at >= 0 {
			id := g.IDs[p.inside[at]]
			g.refuse(p, id+" is inside this pair, but the order of another pair puts it after this command",
				"add require: "+g.IDs[p.closer]+" to "+id+", if it does not need "+g.IDs[p.opener])
			return
		}
	}
}

// checkUnconnected reports commands that are written inside a pair, but do not run inside it. The pairs of one
// declaration, as with `for_each`, are judged together, because the items of the steps lie between all of them.
func (g *pairing) checkUnconnected() {
	groups := map[model.Pos][]*pair{}
	var openers []int
	for _, p := range g.pairs {
		groups[p.pos], openers = append(groups[p.pos], p), append(openers, p.opener)
	}
	afterOpener := newMarks(len(g.Resources))
	afterOpener.setReached(openers, g.downstream, func(int) bool { return true })
	var unpaired []int
	for n := range g.Resources {
		if g.Resources[n].Pair == nil {
			unpaired = append(unpaired, n)
		}
	}
	for _, p := range g.pairs {
		if group := groups[p.pos]; group[0] == p && g.sink.Count() == 0 {
			g.checkBetween(group, unpaired, &afterOpener)
		}
	}
}

// checkBetween checks one group. unpaired has the sorted indexes of the resources that neither open nor close a pair, and
// afterOpener the resources that depend on any opener.
func (g *pairing) checkBetween(group []*pair, unpaired []int, afterOpener *marks) {
	p, last := group[0], group[len(group)-1].closer
	var between, openers, closers []int
	from, to := len(g.order), 0
	for at, _ := slices.BinarySearch(unpaired, p.opener); at < len(unpaired) && unpaired[at] < last; at++ {
		if n := unpaired[at]; g.isWrittenInside(n, p) {
			between = append(between, n)
			from, to = min(from, g.position[n]), max(to, g.position[n])
		}
	}
	for _, p := range group {
		openers, closers = append(openers, p.opener), append(closers, p.closer)
	}
	if between == nil || !g.sink.Spend(p.pos, budget.PairSteps, last-p.opener) {
		return
	}
	g.seen.setReached(openers, g.downstream, func(n int) bool { return g.position[n] <= to })
	isNear := func(n int) bool { return g.position[n] >= from }
	g.beforeOpener.setReached(openers, g.upstream, isNear)
	g.beforeCloser.setReached(closers, g.upstream, isNear)
	for _, n := range between {
		if g.seen.has(n) || g.beforeOpener.has(n) {
			continue
		}
		opener := g.IDs[p.opener]
		message := "it is written between " + opener + " and " + g.IDs[p.closer] + ", but may run without " + opener
		problem := entry.Subject{ID: g.IDs[n]}.Problem(g.Resources[n].Pos, message, "add require: "+opener+", or move it above that command")
		switch {
		case g.beforeCloser.has(n): // it may prepare the cleanup
			g.sink.Note(problem)
		case g.Resources[n].OnRequest, g.Resources[p.opener].File != g.Resources[p.closer].File: // its place may mean nothing
			g.sink.Warn(problem)
		case afterOpener.has(n): // it may be a step of another pair
			g.sink.Warn(problem)
		default:
			g.sink.Refuse(problem)
		}
	}
}

// isWrittenInside reports whether resource n is an ordinary command that stands between the two commands of p. If those
// are in different files, any command counts.
func (g *pairing) isWrittenInside(n int, p *pair) bool {
	r, opener, closer := &g.Resources[n], &g.Resources[p.opener], &g.Resources[p.closer]
	if r.Type != opener.Type || r.Off != nil {
		return false
	}
	precedes := func(a, b model.Pos) bool { return a.File == b.File && cmp.Or(a.Line-b.Line, a.Column-b.Column) < 0 }
	return opener.File != closer.File || precedes(opener.Pos, r.Pos) && precedes(r.Pos, closer.Pos)
}
