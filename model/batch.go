package model

import "context"

// Batchable is a Spec whose type can read the current state of many resources in one call, ahead of their Check. A
// resource with an unread fact has a different Spec, and so is not Batchable. Callers must leave out a resource if
// Resource.IsGuarded reports true.
type Batchable interface {
	// ReadBatch reads the state of several resources of one type, and returns a result for each, in order. isRecheck is
	// set for the recheck at the end of an apply.
	ReadBatch(ctx context.Context, batch []Batchable, isRecheck bool) []BatchAnswer
}

// BatchAnswer is the result of Batchable.ReadBatch for one resource. The zero value means no result.
type BatchAnswer struct {
	Text  []byte
	Given []string // the run-dependent inputs of the read; the result is stale if they change
}
