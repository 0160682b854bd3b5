package rollout

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
)

// answerMarks wraps answer, which may be nil, to also handle a host's query whether another inventory name is a different
// machine. It compares their marks (see wire.Machine).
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

// identify connects to an inventory host, even an unselected one, and returns its identity. Mark is empty if the host does
// not respond.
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
	machine, _ := s.Identify(state) // on error, Mark stays empty
	return machine
}
