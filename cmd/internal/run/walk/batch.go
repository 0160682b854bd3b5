package walk

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
)

// A type that is model.Batchable reads the objects of all its resources in one call, and the types do that
// side by side. An answer is valid until any node acts. After that, a type is asked again once two of its
// resources are checked without a change between them, so a run that changes everything asks no more.

// maxBatches bounds the calls to one type in a round. Without it, a change of every second resource would take quadratic time.
const maxBatches = 3

// maxBatchAge is how long answers are valid. A guard may wait for another program to change the machine, as for cloud-init.
const maxBatchAge = 5 * time.Second

// batches has the calls of a round: of the walk, or of the second look.
type batches struct {
	mu           sync.Mutex
	types        map[string]*batchedType
	isSecondLook bool
	acting       int // nodes
}

// batchedType is one type in a round.
type batchedType struct {
	nodes   []int // that are not checked yet
	specs   []model.Batchable
	calls   int
	isQuiet bool   // one of its nodes was checked since the last change
	current *batch // nil without a valid one
}

// batch is one call.
type batch struct {
	nodes   []int
	answers []model.BatchAnswer // set when done is closed
	ended   time.Time           // likewise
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

// beginBatches starts a round for the declared nodes that will be checked.
func (w *Walk) beginBatches(ctx context.Context, isSecondLook bool, isChecked func(n int) bool) {
	b := &w.batches
	b.types, b.isSecondLook = map[string]*batchedType{}, isSecondLook
	if w.opts.Engine.SkipGuards {
		return
	}
	count := 0
	for n := range w.declared {
		r := w.node(n)
		spec, ok := r.Spec.(model.Batchable)
		if !ok || r.Off != "" || !isChecked(n) {
			continue
		}
		if b.types[r.Type] == nil {
			b.types[r.Type] = &batchedType{}
		}
		t := b.types[r.Type]
		t.nodes, t.specs = append(t.nodes, n), append(t.specs, spec)
		count++
	}
	if count < 2 { // there is nothing to share, and nothing to do side by side
		return
	}
	for _, t := range b.types {
		t.call(ctx, isSecondLook)
	}
}

// call asks for the nodes that are not checked yet, and does not wait for the answers.
func (t *batchedType) call(ctx context.Context, isSecondLook bool) {
	ctx, cancel := context.WithCancel(ctx)
	c := &batch{nodes: slices.Clone(t.nodes), done: make(chan struct{}), cancel: cancel}
	specs := slices.Clone(t.specs)
	t.current = c
	t.calls++
	go func() {
		defer close(c.done)
		defer cancel()
		c.answers = specs[0].ReadBatch(ctx, specs, isSecondLook)
		c.ended = time.Now()
	}()
}

func (t *batchedType) isWorthAnotherCall() bool {
	return t.isQuiet && len(t.nodes) > 1 && t.calls < maxBatches
}

// take is called before a node is checked, and returns its model.Ask.Batched.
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
		t.call(ctx, b.isSecondLook)
	}
	t.nodes, t.specs = slices.Delete(t.nodes, at, at+1), slices.Delete(t.specs, at, at+1)
	t.isQuiet = b.acting == 0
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

// pause is called before a node changes the machine. No answer is valid and no call starts until resume is called.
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

// end ends the round, after its last node.
func (b *batches) end() {
	b.expire()
	b.types = nil
}

// expire drops all answers, and ends the calls that still run.
func (b *batches) expire() {
	b.mu.Lock()
	defer b.mu.Unlock()
	var ending []*batch
	for _, t := range b.types {
		if t.current != nil {
			t.current.cancel()
			ending = append(ending, t.current)
		}
		t.current, t.isQuiet = nil, false
	}
	for _, c := range ending {
		<-c.done // a call never takes the lock
	}
}
