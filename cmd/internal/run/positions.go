package run

import (
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// positions numbers the resources of a plan in the order of an apply with one job; see model.Brief.Position. The numbers
// continue over all walks of a run. A resource gets its number in the first walk that finds it due, or else in its first walk.
type positions struct {
	byKey map[positionKey]position
	last  int
}

// positionKey identifies a resource in all walks. A removal may have the id of a declared resource or of another removal.
type positionKey struct {
	id      string
	removal int // the node of a removal, counted from 1, because only the last walk has removals; otherwise 0
}

type position struct {
	number int
	isDue  bool
}

func newPositionKey(s *schedule.Schedule, n int) positionKey {
	key := positionKey{id: s.Manifest.Resources[n].ID()}
	if s.RemovalAt(n) != nil {
		key.removal = n + 1
	}
	return key
}

// add numbers the resources of one walk. decisions has a result for each node of s.Manifest. The commands of a
// task's concurrent phase come last.
func (p *positions) add(s *schedule.Schedule, decisions []model.Result, concurrent map[string]bool) {
	if p.byKey == nil {
		p.byKey = make(map[positionKey]position, len(decisions))
	}
	plan := &model.Plan{Manifest: s.Manifest, Done: s.Input.Done, Later: s.ListLater()}
	var early, late []int
	for _, n := range engine.ListOrder(plan) {
		if concurrent[s.Manifest.Resources[n].ID()] {
			late = append(late, n)
		} else {
			early = append(early, n)
		}
	}
	for _, n := range append(early, late...) {
		reported := n
		if s.Nodes[n].Kind == schedule.KindPurge { // it has the row of its directory
			reported = s.RemovalAt(n).Dir
		}
		key, isDue := newPositionKey(s, reported), decisions[n].Status.IsDue()
		earlier, isNumbered := p.byKey[key]
		if becameDue := isDue && !earlier.isDue; !plan.Later[key.id] && (!isNumbered || becameDue) {
			p.last++
			p.byKey[key] = position{number: p.last, isDue: isDue}
		}
	}
}

// fill sets the position of each resource. s is the schedule of the last walk, whose results are reported.
func (p *positions) fill(s *schedule.Schedule, reported []model.ResourceReport) {
	for n := 0; p.byKey != nil && n < len(reported); n++ {
		reported[n].Brief.Position = p.byKey[newPositionKey(s, n)].number
	}
}
