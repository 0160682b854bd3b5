package runner

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// IsRunning reports whether the run is still in progress. Older settle versions indicate this only in the error message.
func (r *Report) IsRunning() bool {
	return model.HasCause(r.Causes, model.CauseRunning) || r.Error == "the run goes on"
}

// IsPaused reports whether the run was refused because of `settle pause`. Older settle versions indicate this only in the
// error message.
func (r *Report) IsPaused() bool {
	return model.HasCause(r.Causes, model.CausePaused) || strings.Contains(r.Error, ": paused by ")
}
