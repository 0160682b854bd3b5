package lower

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// placedFact is an unread fact among tasks that a later resource reads.
type placedFact struct {
	id         string
	lastReader int             // an index of the resources
	stopped    map[string]bool // the results of joinTags for which a resource waits for it
}

// placeFacts lets each unread fact among tasks wait for all resources before it, and the next resource wait for the
// fact. So the fact is read at its place, and not when it is first used. Tags may leave that resource out, so
// the next one with each other set of tags waits too.
func (l *lowering) placeFacts() {
	var lastReaders map[string]int
	for at, r := range l.resources {
		for _, id := range r.ListWaits() {
			lastReaders = entry.Put(lastReaders, id, at)
		}
	}
	var earlier []model.Value
	var open []placedFact
	for at, r := range l.resources {
		id := r.Ref.String()
		last, isWanted := lastReaders[id]
		switch {
		case r.Off != "":
		case r.Type != model.FactType:
			if n := len(open); n > 0 && len(open[n-1].stopped) == 0 { // this resource waits for that fact, and so for all before it
				earlier = nil
			}
			r.waitFor(open)
			open = slices.DeleteFunc(open, func(f placedFact) bool { return f.lastReader <= at })
			earlier = append(earlier, model.Value{Pos: r.Pos, Text: id})
		case isWanted && r.Frame.File.IsJinja && l.sink.Spend(r.Pos, budget.References, len(earlier)):
			r.Set("require", model.Value{Pos: r.Pos, Shape: model.List, Items: slices.Clip(earlier)})
			open = append(open, placedFact{id, last, map[string]bool{}})
		}
	}
}

// waitFor lets a resource wait for those facts for which no earlier resource with its tags waits.
func (r *resource) waitFor(facts []placedFact) {
	tags := r.joinTags()
	for _, f := range facts {
		if !f.stopped[tags] {
			f.stopped[tags] = true
			r.Found.Add(eval.Found{Missing: ownfacts.Unread(f.id)})
		}
	}
}

// joinTags returns a text that is equal only for resources with the same tags, also from their instances.
func (r *resource) joinTags() (text string) {
	lists := []*model.Value{r.Get("tags")}
	for _, u := range r.ways[0] {
		lists = append(lists, u.Get("tags"))
	}
	for _, list := range slices.DeleteFunc(lists, func(v *model.Value) bool { return v == nil }) {
		for _, tag := range list.Each() {
			text += tag.Text + " "
		}
	}
	return text
}
