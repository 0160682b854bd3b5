package supervisor

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// noteSudoers tells of the errors in the files of sudoers that the run has written, unless they fail the run.
func (s *Supervisor) noteSudoers(ctx context.Context, answers []verdict.Answer) {
	if slices.ContainsFunc(s.listWorse(answers), func(a verdict.Answer) bool { return a.ID == verdict.CheckSudoers }) {
		return
	}
	var changed []model.Resource
	for n := range s.walked.Decisions {
		if s.walked.Decisions[n].Status == model.Changed {
			changed = append(changed, s.walked.Manifest.Resources[n])
		}
	}
	for _, e := range verdict.FindSudoersErrors(ctx, changed) {
		s.opts.Note(s.opts.Project().Redactor.RedactPaths("visudo refuses "+e.Message),
			`correct that line; with validate: "visudo -cf %s", settle writes no such file`)
	}
}
