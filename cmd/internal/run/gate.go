package run

import (
	"context"
	"errors"

	"github.com/settle-cm/settle/cmd/internal/exit"
)

// ErrBarred says that Request.Gate has not let the run change the machine.
var ErrBarred = errors.New("nothing was changed, because the command before has not succeeded")

// passGate returns ErrBarred unless the run may change the machine.
func (r *run) passGate(ctx context.Context) error {
	if r.Gate == nil || r.Mode != "apply" || r.Gate(ctx) {
		return nil
	}
	return ErrBarred
}

// reportGate makes a closed gate the reason why the run has ended.
func (r *run) reportGate() {
	if errors.Is(r.err, ErrBarred) {
		r.end.Refused, r.err = &exit.Refusal{Code: exit.Failed, Err: ErrBarred}, nil
	}
}
