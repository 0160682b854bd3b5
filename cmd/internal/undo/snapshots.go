package undo

import (
	"cmp"
	"context"
	"fmt"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// takeSnapshots adds to e the snapshots for a step: of the objects that it changes, and of the resources that it may refresh.
func (c *Recorder) takeSnapshots(ctx context.Context, e *entry, r *model.Resource, checked *model.Result) error {
	for _, s := range cmp.Or(checked.Reversal, &model.Reversal{}).Targets {
		n, err := c.takeSnapshot(ctx, e, r, s)
		if err != nil {
			return err
		}
		e.Step.Items = append(e.Step.Items, n)
		if s.HasSecret || r.Sensitive {
			e.Step.Secret = append(e.Step.Secret, n)
		}
	}
	for _, id := range append([]string{e.Step.ID}, r.Subscribers...) {
		subscriber := c.byID[id]
		if subscriber == nil || subscriber.Undo.Refresh == nil {
			continue
		}
		if _, err := c.takeSnapshot(ctx, e, subscriber, *subscriber.Undo.Refresh); err != nil {
			return err
		}
	}
	return nil
}

// takeSnapshot takes a snapshot of s and adds it to e, unless the record already has one. It returns the item's index.
func (c *Recorder) takeSnapshot(ctx context.Context, e *entry, r *model.Resource, s model.UndoTarget) (int, error) {
	key := itemKey{s.Object, s.Part}
	if n, ok := c.described[key]; ok {
		isOfEarlierStep := n < len(c.record.items)
		if isOfEarlierStep && c.isModifiedByOthers(ctx, n) {
			e.Mixed = append(e.Mixed, n)
		}
		if e.Step.Removes {
			return n, nil
		}
		if err := c.record.detach(c.findItem(e, n)); err != nil {
			return 0, fmt.Errorf("record %s for undo: %w", s.Object, err)
		}
		return n, nil
	}
	s.HasSecret, s.IsTransient = s.HasSecret || r.Sensitive, r.Prune.ForbidsBackup && s.Kind == model.ObjectPath
	it := &item{ID: r.ID(), UndoTarget: s, Restarts: r.Restarts}
	if !utf8.ValidString(s.Name) {
		it.RawName = []byte(s.Name)
	}
	if err := c.describe(ctx, e, it); err != nil {
		return 0, fmt.Errorf("record %s for undo: %w", s.Object, err)
	}
	c.noteRepair(r, it)
	c.described[key] = len(c.record.items) + len(e.Items)
	e.Items = append(e.Items, it)
	return c.described[key], nil
}

// isModifiedByOthers reports whether something else modified a file since the last step that changed it.
func (c *Recorder) isModifiedByOthers(ctx context.Context, n int) bool {
	it := c.record.items[n]
	return it.isContent() && c.readSum(ctx, n) != it.sumAfterStep
}

// readSum returns the current checksum of item n, or "" on error, which a rollback treats as unknown.
func (c *Recorder) readSum(ctx context.Context, n int) string {
	sum, err := c.record.items[n].readSum(context.WithoutCancel(ctx), c.Reversers())
	if err != nil {
		return ""
	}
	return sum
}
