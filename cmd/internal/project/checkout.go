package project

import (
	"context"
	"os"

	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/model"
)

// ReadCheckout asks git about the directory of the manifest, once.
func (l *Loaded) ReadCheckout(ctx context.Context) *checkout.Dir {
	if l.checkout == nil {
		l.checkout = new(checkout.Read(ctx, l.Source.Dir))
	}
	return l.checkout
}

// FindCheckout returns the checkout of the operator, or the one in which the manifest lies.
func (l *Loaded) FindCheckout(ctx context.Context) (found model.Checkout) {
	switch {
	case l.Guest != nil:
		_, found = l.Guest.Visitor()
	case l.Source.Identity != "" && checkout.MayBeInGit(l.Source.Dir):
		found = l.ReadCheckout(ctx).Checkout
	}
	return found
}

// FindJob returns the CI job that runs a named manifest file. Over ssh, that is the operator's job.
func (l *Loaded) FindJob() checkout.Job {
	if l.Guest != nil {
		return l.Guest.OperatorJob()
	}
	return checkout.FindJob(os.Getenv, l.AbsolutePath())
}

// noteSubmodules returns the notes on outdated submodules. Over ssh the operator gives them.
func (l *Loaded) noteSubmodules(ctx context.Context) model.Problems {
	if l.Guest != nil {
		return nil
	}
	return checkout.NoteSubmodules(ctx, l.Report.Manifest, l.Files.Paths)
}
