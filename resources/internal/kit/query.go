package kit

import "sync"

// Query caches one answer for all resources of a type, such as the table of accounts. The zero
// value is ready, and it is safe for concurrent use.
type Query[T any] struct {
	mu     sync.Mutex
	answer T
	valid  bool
	acted  int
}

// Get returns the answer, and calls read without one. acted is Ask.Acted: the answer is
// out of date once a resource of another type has acted. Others wait for the same call of read.
func (q *Query[T]) Get(acted int, read func() (T, error)) (T, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.valid && acted <= q.acted {
		return q.answer, nil
	}
	answer, err := read()
	q.answer, q.valid, q.acted = answer, err == nil, max(acted, q.acted)
	return answer, err
}

// Forget drops the answer. A resource calls it after it has changed what the query reads.
func (q *Query[T]) Forget() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.valid = false
}
