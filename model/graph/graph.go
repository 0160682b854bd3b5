// Package graph orders numbered nodes and finds the loops that keep them from
// being ordered. Nodes are ints: their meaning belongs to the caller.
//
// A graph is given as upstream lists: upstream[n] holds the nodes that come
// before n. A node may stand in a list more than once.
package graph

import "container/heap"

// Order returns the nodes so that each follows all of its upstream. When several could be
// next, the one with the lowest number is. It returns false when there is a loop. The order
// then lacks the nodes of the loop and those that depend on them.
func Order(upstream [][]int) ([]int, bool) {
	downstream := invert(upstream)
	waits := make([]int, len(upstream)) // how many of its upstream a node still waits for
	var next MinHeap
	for n, up := range upstream {
		waits[n] = len(up)
		if len(up) == 0 {
			next = append(next, n) // ascending, so a heap already
		}
	}
	order := make([]int, 0, len(upstream))
	for len(next) > 0 {
		n := next.Take()
		order = append(order, n)
		for _, d := range downstream[n] {
			if waits[d]--; waits[d] == 0 {
				heap.Push(&next, d)
			}
		}
	}
	return order, len(order) == len(upstream)
}

// invert turns upstream lists into downstream lists, which share one array.
func invert(upstream [][]int) [][]int {
	total := 0
	counts := make([]int, len(upstream))
	for _, up := range upstream {
		total += len(up)
		for _, u := range up {
			counts[u]++
		}
	}
	array := make([]int, 0, total)
	downstream := make([][]int, len(upstream))
	for n, count := range counts {
		downstream[n] = array[len(array) : len(array) : len(array)+count]
		array = array[:len(array)+count]
	}
	for n, up := range upstream {
		for _, u := range up {
			downstream[u] = append(downstream[u], n)
		}
	}
	return downstream
}

// MinHeap is a heap of node numbers, the lowest on top. It is for container/heap.
type MinHeap []int

func (h MinHeap) Len() int           { return len(h) }
func (h MinHeap) Less(i, j int) bool { return h[i] < h[j] }
func (h MinHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }

// Push appends a number, as container/heap requires; use heap.Push.
func (h *MinHeap) Push(x any) { *h = append(*h, x.(int)) }

// Pop removes the last number, as container/heap requires; use heap.Pop.
func (h *MinHeap) Pop() any {
	last := len(*h) - 1
	x := (*h)[last]
	*h = (*h)[:last]
	return x
}

// Take removes the lowest number and returns it. It is heap.Pop without an allocation or a call for each comparison.
func (h *MinHeap) Take() int {
	all, last := *h, len(*h)-1
	lowest, at := all[0], 0
	for child := 1; child < last; child = 2*at + 1 {
		if child+1 < last && all[child+1] < all[child] {
			child++
		}
		if all[last] <= all[child] {
			break
		}
		all[at], at = all[child], child
	}
	all[at], *h = all[last], all[:last]
	return lowest
}
