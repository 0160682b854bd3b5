package run

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/cmd/internal/run/task"
	"github.com/settle-cm/settle/model"
)

// noteSelection adds the notes about the named commands and groups. A task prints them at once, also under --quiet.
func (r *run) noteSelection() {
	if len(r.Selection.Only) == 0 {
		return
	}
	for _, note := range r.Task.ListNotes(r.l, r.Terminal != nil) {
		if slices.Contains(r.l.Report.Warnings, note) {
			continue
		}
		r.l.Report.Warnings = append(r.l.Report.Warnings, note)
		if r.Task != nil {
			r.show.Insist(note)
		}
	}
}

// takeTurns walks the turns of settle task, until one does not succeed. Afterwards r.results and r.last describe all turns.
func (r *run) takeTurns(ctx context.Context) {
	r.turns = task.NewTurns(r.Task, r.scope, r.show.Explain)
	for {
		var hasStarted bool
		if r.done, hasStarted = r.turns.Next(ctx); !hasStarted || !r.admitTurn() || !r.takeTurn(ctx) || !r.turns.HasNext() {
			break
		}
		if r.state.locked != nil {
			r.state.Memory = r.state.replay()
		}
	}
	r.collectTurns(ctx)
}

// takeTurn walks the turn that has begun, and reports whether the next turn may follow.
func (r *run) takeTurn(ctx context.Context) bool {
	r.isInTurn = true
	r.walkPasses(ctx)
	r.isInTurn = false
	if !r.turns.End(r.results) || r.err != nil || ctx.Err() != nil {
		return false
	}
	r.show.Explain(r.turns.ExplainIdle(r.results))
	return true
}

// collectTurns makes r.results and r.last describe all turns.
func (r *run) collectTurns(ctx context.Context) {
	r.done = r.turns.Finish()
	all := r.newScheduleInput()
	all.Unread = nil // this pass only collects the results, so it waits for no fact
	r.walk(ctx, schedule.New(all))
}

// predictTail returns the commands of the current walk that settle task would start after it has released the lock.
func (r *run) predictTail() map[string]bool {
	if !r.isInTurn {
		return nil
	}
	return r.turns.PredictTail()
}

// showChecksAsCommands makes --dry-run say "would run" for a command with `unchanged: true` or `concurrent`, because the user
// has asked what the call runs.
func (r *run) showChecksAsCommands(rows []model.ResourceReport) {
	for n := 0; r.Task != nil && r.Mode == mode.Plan && n < len(rows); n++ {
		if rows[n].Action == model.ActionCheck {
			rows[n].Action = r.results[n].Action
		}
	}
}
