package run

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/task"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// oneSelection has all the selected resources of a project. It adds no steps around them, and never releases the lock.
type oneSelection struct{ project *scope.Project }

func (oneSelection) Next(context.Context) (map[string]model.Result, bool) { return nil, true }
func (s oneSelection) Resources() *model.Manifest                         { return s.project.Manifest }
func (oneSelection) PredictConcurrentPhase() map[string]bool              { return nil }
func (oneSelection) Reselect(*model.Manifest)                             {} // scope.Run.LoadAgain has done it
func (oneSelection) End([]model.Result, bool) bool                        { return false }
func (oneSelection) Finish() map[string]model.Result                      { return nil }

func (oneSelection) Configure(opts *engine.Options, pass task.Pass, show task.Display) {
	opts.Watch = show(pass.Reported, pass.Done)
}
