package supervisor

import (
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// This file compares the checked-out release with those that were rolled back. See undo.Release.

// checkoutCache has the undo.Checkout of the latest load of the manifest. Its mutex also guards the use of that Checkout.
type checkoutCache struct {
	mu     sync.Mutex
	latest *undo.Checkout
}

// useCheckout calls use with the Checkout of the manifest as it is loaded now.
func (s *Supervisor) useCheckout(ctx context.Context, use func(*undo.Checkout)) {
	s.checkout.mu.Lock()
	defer s.checkout.mu.Unlock()
	if whole := s.run.Project.Whole; !s.checkout.latest.IsForManifest(whole) {
		s.checkout.latest = undo.NewCheckout(whole, s.digester(), func() checkout.Sums { return s.sumInitialInputs(ctx) })
	}
	use(s.checkout.latest)
}

// fingerprint returns the checked-out release of the resources with these ids.
func (s *Supervisor) fingerprint(ctx context.Context, ids ...string) (release *undo.Release) {
	s.useCheckout(ctx, func(c *undo.Checkout) { release = c.Fingerprint(ids...) })
	return release
}

// isSelected reports whether this run may apply the resource id. It fills a cache without a lock, so do not call it
// while resources run.
func (s *Supervisor) isSelected(id string) bool {
	if m := s.run.Project.Manifest; s.selected.of != m {
		s.selected = selectedIDs{of: m, ids: make(map[string]bool, len(m.Resources))}
		for n := range m.Resources {
			if r := &m.Resources[n]; r.Off == nil {
				s.selected.ids[r.ID()] = true
			}
		}
	}
	return s.selected.ids[id]
}

// selectedIDs caches the results of isSelected for one selection.
type selectedIDs struct {
	of  *model.Manifest
	ids map[string]bool
}

// useReviewInput calls use with what the run knows about the checkout and the resources of hold.
func (s *Supervisor) useReviewInput(ctx context.Context, hold *undo.Hold, use func(undo.ReviewInput)) {
	project := s.run.Project
	o := undo.ReviewInput{
		IsSelected: s.isSelected, Findings: s.findings, Detection: s.logins.LockOutDetection(),
		IsComplete: len(project.Facts.Unread) == 0 && !hold.MayHaveUnnamed(project.Whole),
	}
	// Holds are reviewed in stored order. A failed change is stored before the rollback of the same run, so its endReason is set.
	for _, h := range s.holds {
		if h.found.IsOfFailure && h.endReason != "" {
			o.EndedFailures = append(o.EndedFailures, h.found)
		}
	}
	s.useCheckout(ctx, func(c *undo.Checkout) {
		o.Checkout = c
		use(o)
	})
}

// applyRule decides by undo.Hold.Review whether h is still in force.
func (s *Supervisor) applyRule(ctx context.Context, h *holdState) {
	s.useReviewInput(ctx, h.stored, func(o undo.ReviewInput) { h.endReason = h.stored.Review(o) })
	h.isInForce = h.endReason == ""
	h.awaitFailure()
}

// ReviewWithFacts reviews the holds again after the run has read facts, because a held command line may
// contain one. A hold that has already blocked a resource stays. Call it between two passes.
func (s *Supervisor) ReviewWithFacts(ctx context.Context) {
	s.holds = slices.DeleteFunc(s.holds, func(h *holdState) bool { return h.isRevived && len(h.skipped)+len(h.idle) == 0 })
	for _, h := range s.holds {
		if h.isInForce && h.stored.EndsByRelease() && len(h.skipped) == 0 {
			s.applyRule(ctx, h)
		}
	}
	s.reviveHolds(ctx)
}
