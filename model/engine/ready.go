package engine

import (
	"container/heap"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
)

// readyQueue has the resources that could start now. The first in the manifest is next, unless the `require` of a
// recipe lists another order.
type readyQueue struct {
	ranks graph.MinHeap
	order []int // the resource of each rank; nil if a rank is the index of a resource
	rank  []int // the inverse of order
}

func newReadyQueue(m *model.Manifest) readyQueue {
	q := readyQueue{order: m.OrderRecipes()}
	q.rank = make([]int, len(q.order))
	for at, n := range q.order {
		q.rank[n] = at
	}
	return q
}

func (q *readyQueue) isEmpty() bool { return len(q.ranks) == 0 }

func (q *readyQueue) add(n int) {
	if q.order != nil {
		n = q.rank[n]
	}
	q.ranks = append(q.ranks, n) // heap.Push would allocate for each number
	heap.Fix(&q.ranks, len(q.ranks)-1)
}

func (q *readyQueue) take() int {
	if q.order != nil {
		return q.order[q.ranks.Take()]
	}
	return q.ranks.Take()
}
