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
			mark := r.readMark(ctx, q.Hosts[0])
			return wire.Answer{Question: q, IsElsewhere: mark != "" && mark != q.Mark}
		case answer == nil:
			return wire.Answer{Question: q}
		}
		return answer(q)
	}
}

// readMark logs in to a host of the inventory, selected or not, and returns its wire.Machine.Mark. That is "" if the host does not answer.
func (r *Run) readMark(ctx context.Context, id string) string {
	if r.FindLogin == nil {
		return ""
	}
	login := r.FindLogin(id)
	if login == nil {
		return ""
	}
	s, err := r.Dialer.Connect(ctx, *login)
	if err != nil {
		return ""
	}
	defer s.Close()
	machine, _ := s.Describe() // it then has no mark
	return machine.Mark
}
