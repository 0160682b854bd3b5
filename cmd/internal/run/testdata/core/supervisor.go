package main

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/walk"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/journal"
)

// noUndo is a run.Supervisor that takes no snapshots, and runs no health checks.
type noUndo struct{ project *scope.Project }

// Admit refuses the keys that the run would otherwise skip with exit 0.
func (n noUndo) Admit(context.Context) *exit.Refusal {
	if m := n.project.Whole; m.Access != nil || len(m.ListChecksAndAlerts()) > 0 {
		return exit.Refuse(exit.Usage, "%s: this program has no checks, alerts or access", n.project.Report.Manifest)
	}
	return nil
}

func (noUndo) Inspect(journal.Store) run.Backlog {
	return run.Backlog{IsHeld: func(string) bool { return false }}
}

func (noUndo) Record(context.Context, walk.Change) (func(*model.Result) error, error) {
	return func(*model.Result) error { return nil }, nil
}

func (noUndo) Start(context.Context) error                                  { return nil }
func (noUndo) WatchRefreshes(w engine.Watch) engine.Watch                   { return w }
func (noUndo) BeforeChange(context.Context, *model.Resource, *model.Result) {}
func (noUndo) FindHoldReason(*model.Resource) string                        { return "" }
func (noUndo) PassIfIdle(*model.Resource, func() *model.Result) bool        { return false }
func (noUndo) NoteRemoval(context.Context, model.Object, *model.Result)     {}
func (noUndo) IsHeldUntilLoginTest(string) bool                             { return false }
func (noUndo) IsRemovalHeld(string) bool                                    { return false }
func (noUndo) FindPruneBlocker(context.Context, *model.Result) string       { return "" }
func (noUndo) ConfirmAccess(context.Context) bool                           { return false }
func (noUndo) BeforeReboot(context.Context) (string, error)                 { return "", nil }
func (noUndo) ReviewWithFacts(context.Context)                              {}
func (noUndo) Verify(context.Context, bool) (run.Verdict, error)            { return run.Verdict{}, nil }
func (noUndo) Close(_, _ bool) error                                        { return nil }
