package walk

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
)

// A resource type that implements model.Batchable reads the objects of all its resources in one call, and the types do so
// concurrently. The results are valid until any node is applied. After that, a type is called again only once two of its
// resources are checked with no change in between, so a run that changes everything makes no extra calls.

// maxBatches limits the batch calls per resource type in one round. Without it, changing every second resource would take
// quadratic time.
const maxBatches = 3

// maxBatchAge is how long batch results are valid. A guard may wait for another program, such as cloud-init, to change the
// machine.
const maxBatchAge = 5 * time.Second

// batches tracks the batched reads of one round, which is either the traversal or the final recheck.
type batches struct {
	mu        sync.Mutex
	types     map[string]*batchedType
	isRecheck bool
	acting    int // number of nodes being applied
}

// batchedType tracks the batched reads of one resource type in a round.
type batchedType struct {
	nodes              []int // nodes not checked yet
	specs              []model.Batchable
	calls              int
	checkedSinceChange bool   // one of its nodes was checked since the last change
	current            *batch // nil if no valid batch exists
}

// batch is one call to model.Batchable.ReadBatch.
type batch struct {
	nodes   []int
	answers []model.BatchAnswer // set when done is closed
	ended   time.Time           // set when done is closed
	done    chan struct{}
	cancel  context.CancelFunc
}

func (c *batch) isOld() bool {
	select {
	case <-c.done:
		return time.Since(c.ended) > maxBatchAge
	default:
		return false
	}
}

// beginBatches starts batched reads for the declared resources that will be checked.
func (w *Walk) beginBatches(ctx context.Context, isRecheck bool, isChecked func(n int) bool) {
	b := &w.batches
	b.types, b.isRecheck = map[string]*batchedType{}, isRecheck
	if w.opts.Engine.SkipGuards {
		return
	}
	count := 0
	for n := range w.declared {
		r := w.node(n)
		spec, ok := r.Spec.(model.Batchable)
		if !ok || r.IsGuarded() { // an object must not be read before its guards have passed
			continue
		}
		if r.Off != nil || !isChecked(n) {
			continue
		}
		if b.types[r.Type] == nil {
			b.types[r.Type] = &batchedType{}
		}
		t := b.types[r.Type]
		t.nodes, t.specs = append(t.nodes, n), append(t.specs, spec)
		count++
	}
	if count < 2 { // a single resource gains nothing from batching
		return
	}
	for _, t := range b.types {
		t.call(ctx, isRecheck)
	}
}

// call starts a batched read for the nodes not checked yet, and returns without waiting.
func (t *batchedType) call(ctx context.Context, isRecheck bool) {
	ctx, cancel := context.WithCancel(ctx)
	c := &batch{nodes: slices.Clone(t.nodes), done: make(chan struct{}), cancel: cancel}
	specs := slices.Clone(t.specs)
	t.current = c
	t.calls++
	go func() {
		defer close(c.done)
		defer cancel()
		c.answers = specs[0].ReadBatch(ctx, specs, isRecheck)
		c.ended = time.Now()
	}()
}

func (t *batchedType) isWorthAnotherCall() bool {
	return t.checkedSinceChange && len(t.nodes) > 1 && t.calls < maxBatches
}

// take returns the model.Ask.Batched function for node n. It is called before the node is checked.
func (b *batches) take(ctx context.Context, typ string, n int) func() model.BatchAnswer {
	b.mu.Lock()
	defer b.mu.Unlock()
	t := b.types[typ]
	if t == nil {
		return nil
	}
	at, isUnchecked := slices.BinarySearch(t.nodes, n)
	if !isUnchecked {
		return nil
	}
	if t.current != nil && t.current.isOld() {
		t.current = nil
	}
	if t.current == nil && t.isWorthAnotherCall() {
		t.call(ctx, b.isRecheck)
	}
	t.nodes, t.specs = slices.Delete(t.nodes, at, at+1), slices.Delete(t.specs, at, at+1)
	t.checkedSinceChange = b.acting == 0
	c := t.current
	if c == nil {
		return nil
	}
	return func() model.BatchAnswer {
		<-c.done
		b.mu.Lock()
		defer b.mu.Unlock()
		if t.current != c {
			return model.BatchAnswer{}
		}
		return c.answers[slices.Index(c.nodes, n)]
	}
}

// pause invalidates all batch results and prevents new batches until resume is called. It is called before a node changes
// the machine.
func (b *batches) pause() (resume func()) {
	count := func(change int) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.acting += change
	}
	count(1)
	b.expire()
	return func() { count(-1) }
}

// end discards the batches after the last node of a round.
func (b *batches) end() {
	b.expire()
	b.types = nil
}

// expire discards all batch results, and cancels and waits for running calls.
func (b *batches) expire() {
	b.mu.Lock()
	defer b.mu.Unlock()
	var ending []*batch
	for _, t := range b.types {
		if t.current != nil {
			t.current.cancel()
			ending = append(ending, t.current)
		}
		t.current, t.checkedSinceChange = nil, false
	}
	for _, c := range ending {
		<-c.done // no deadlock: a call never takes b.mu
	}
}
