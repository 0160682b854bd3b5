package resources

import (
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/providers/system"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/survey"
)

// Survey finds what an admin has made on this machine beside a manifest. It needs root, and only reads.
func Survey(ctx context.Context, w World, ask model.SurveyAsk) (model.Capture, error) {
	commands := newCommands(w)
	child := func(argv []string) model.Command { return commands.New(model.Base{Dir: "/"}, argv) }
	return survey.Run(ctx, &kit.Env{Disk: files.Disk(), Run: proc.Run, System: system.Commands(child), LookPath: proc.LookPath, Join: posix.Join, Root: true}, ask)
}
