package model

import "context"

// Batchable is a Spec whose type can read many objects in one call, before their turns. A guard or an unread
// fact wraps or replaces the Spec, so such a resource is not Batchable.
type Batchable interface {
	// ReadBatch reads the objects of resources of the same type. It returns an answer for each, in their order.
	ReadBatch(ctx context.Context, batch []Batchable, isSecondLook bool) []BatchAnswer
}

// BatchAnswer is what Batchable.ReadBatch has read of one object. The zero value is no answer.
type BatchAnswer struct {
	Text  []byte
	Given []string // what the type was told of the run; the answer is void when that has changed
}
