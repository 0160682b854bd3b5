package supervisor

import (
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/run/portable"
	"github.com/settle-cm/settle/providers/journal"
)

// newSecretsGetter returns the function for undo.Recorder.Portable, or nil if the state does not travel.
func (s *Supervisor) newSecretsGetter() func() *portable.Secrets {
	if !s.run.State().Travels {
		return nil
	}
	return s.run.Project.FindPortableSecrets
}

// readQuestions returns the stored health checks for an undo record. If the state travels, it removes the secrets that
// an earlier release has stored in them.
func (s *Supervisor) readQuestions() []byte {
	state := s.run.State()
	text := state.ReadQuestions()
	if !state.Travels {
		return text
	}
	stored := health.DecodeQuestions(text)
	if stored == nil {
		return nil
	}
	secrets, key := s.secrets(), journal.Key(state.Dir)(true)
	for i := range stored.Questions {
		q := &stored.Questions[i]
		q.Form, _ = secrets.ReferInCheck(q.Form, key) // saving the checks of this run reports the error
	}
	return stored.Encode()
}
