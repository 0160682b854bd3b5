package lower

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// placedFact is an unread fact in a task list that a later resource uses.
type placedFact struct {
	id         string
	lastReader int             // index in lowering.resources
	stopped    map[string]bool // the tag sets (see joinTags) in which a resource already waits for the fact
}

// placeFacts orders each unread fact in a task list after all earlier resources and before the next one. The fact is thus
// read at its position, not on first use. Because tag filters may skip the next resource, the first resource of every other
// tag set waits too.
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
			if n := len(open); n > 0 && len(open[n-1].stopped) == 0 { // r will wait for the last fact, and so for everything before it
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

// waitFor makes r wait for each unread fact, unless an earlier resource with the same tags already does.
func (r *resource) waitFor(facts []placedFact) {
	tags := r.joinTags()
	for _, f := range facts {
		if !f.stopped[tags] {
			f.stopped[tags] = true
			r.Found.Add(eval.Found{Missing: ownfacts.Unread(f.id)})
		}
	}
}

// joinTags returns a key for the resource's tags, including tags inherited from instances.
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
