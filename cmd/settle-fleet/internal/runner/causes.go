package runner

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// IsRunning reports whether the run has not ended yet. Earlier releases say so in words only.
func (r *Report) IsRunning() bool {
	return model.HasCause(r.Causes, model.CauseRunning) || r.Error == "the run goes on"
}

// IsPaused reports whether the run was refused because of a pause. Earlier releases say so in
// words only.
func (r *Report) IsPaused() bool {
	return model.HasCause(r.Causes, model.CausePaused) || strings.Contains(r.Error, ": paused by ")
}
