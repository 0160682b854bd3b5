package lockout

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// noteSudoers adds a note for each error in the sudoers files that the run wrote, unless the errors already fail the run.
func (p *Policy) noteSudoers(ctx context.Context, changed []model.Resource, answers []verdict.Answer) {
	if slices.ContainsFunc(p.judge.ListRegressions(answers), func(a verdict.Answer) bool { return a.ID == verdict.CheckSudoers }) {
		return
	}
	for _, e := range verdict.FindSudoersErrors(ctx, changed) {
		p.run.Note(p.run.Project.Redactor.RedactPaths("visudo refuses "+e.Message),
			`correct that line; with validate: "visudo -cf %s", settle writes no such file`)
	}
}
