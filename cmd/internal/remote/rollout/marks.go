package rollout

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/remote/wire"
)

// answerMarks extends the answers for a host by those about other machines. answer may be nil.
func (r *Run) answerMarks(ctx context.Context, answer func(wire.Question) wire.Answer) func(wire.Question) wire.Answer {
	return func(q wire.Question) wire.Answer {
		switch {
		case q.Mark != "" && len(q.Hosts) == 1:
			other := r.identify(ctx, q.Hosts[0], q.State)
			return wire.Answer{Question: q, IsElsewhere: other.Mark != "" && other.Mark != q.Mark, Names: other.Names}
		case answer == nil:
			return wire.Answer{Question: q}
		}
		return answer(q)
	}
}

// identify logs in to a host of the inventory, selected or not, and returns its machine. That has no mark if the host does not answer.
func (r *Run) identify(ctx context.Context, id string, state wire.State) wire.Machine {
	if r.FindLogin == nil {
		return wire.Machine{}
	}
	login := r.FindLogin(id)
	if login == nil {
		return wire.Machine{}
	}
	s, err := r.Dialer.Connect(ctx, *login)
	if err != nil {
		return wire.Machine{}
	}
	defer s.Close()
	machine, _ := s.Identify(state) // it then has no mark
	return machine
}
