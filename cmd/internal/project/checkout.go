package project

import (
	"context"
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/model"
)

// ReadCheckout returns git information about the manifest's directory. The result is cached.
func (l *Loaded) ReadCheckout(ctx context.Context) *checkout.Dir {
	if l.checkout == nil {
		l.checkout = new(checkout.Read(ctx, l.Source.Dir))
	}
	return l.checkout
}

// FindCheckout returns the git checkout that contains the manifest. Over ssh, that is the controller's checkout.
func (l *Loaded) FindCheckout(ctx context.Context) (found model.Checkout) {
	switch {
	case l.Guest != nil:
		_, found = l.Guest.Visitor()
	case l.Source.Identity != "" && checkout.MayBeInGit(l.Source.Dir):
		found = l.ReadCheckout(ctx).Checkout
	}
	return found
}

// SumInputs returns the result of checkout.SumInputs for the manifest. Over ssh, it describes the controller's checkout.
func (l *Loaded) SumInputs(ctx context.Context) map[string]checkout.InputSums {
	hasInputs := func(r model.Resource) bool { return len(checkout.ListInputs(l.Whole, &r)) > 0 }
	switch {
	case !slices.ContainsFunc(l.Whole.Resources, hasInputs):
		return nil
	case l.Guest != nil:
		return l.Guest.SumInputs()
	}
	return checkout.SumInputs(ctx, l.Whole, l.Whole.Dir)
}

// FindJob returns the CI job that is running the manifest, if any. Over ssh, that is the controller's job.
func (l *Loaded) FindJob() checkout.Job {
	if l.Guest != nil {
		return l.Guest.OperatorJob()
	}
	return checkout.FindJob(os.Getenv, l.AbsolutePath())
}

// noteSubmodules returns notes about outdated git submodules. Over ssh, the controller reports them instead.
func (l *Loaded) noteSubmodules(ctx context.Context) model.Problems {
	if l.Guest != nil {
		return nil
	}
	return checkout.NoteSubmodules(ctx, l.Report.Manifest, l.Files.Paths)
}
