package provision

import (
	"context"
	"errors"
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// stateShutdown is the last state of a server that the helper had shut down.
const stateShutdown = "shutdown"

// explainIdleShutdown returns the error for a requested shutdown if the resource has no `on_shutdown`.
func explainIdleShutdown(reason string) error {
	return fmt.Errorf("the helper requests a shutdown (%s), but nothing stops the server; "+
		"set on_shutdown to a command such as systemctl disable --now choria-server", reason)
}

// shutdown runs on_shutdown, unless the previous answer of the helper was shutdown too.
func (s *server) shutdown(ctx context.Context, stage model.Stage, a *answer, effect *model.Effect) error {
	if len(s.onShutdown) == 0 {
		return explainIdleShutdown(a.mask.Redact(a.verdict.Reason))
	}
	if stage.LastState != stateShutdown {
		if err := s.command(ctx, stage, "on_shutdown", s.onShutdown, nil, effect); err != nil {
			return err
		}
	}
	effect.Ended, effect.LastState, effect.Reason = model.Shutdown, stateShutdown, a.mask.Redact(a.verdict.Reason)
	return nil
}

// command runs an on_ command, and adds its output and exit code to the effect if it
// fails. env replaces variables of the command's environment.
func (s *server) command(ctx context.Context, stage model.Stage, property string, argv, env []string, effect *model.Effect) error {
	cmd := s.process(argv, commandTimeout)
	setVariables(&cmd, env)
	cmd.Output = stage.Output
	exit, err := stage.Record(proc.Run)(ctx, cmd)
	effect.Began = effect.Began || exit.Began
	effect.Warn(exit.Warnings...)
	switch {
	case err != nil:
	case exit.Signal != "":
		err = errors.New("killed by " + exit.Signal)
	case exit.Code != 0:
		effect.Exit = &exit.Code
		err = fmt.Errorf("exit %d", exit.Code)
	}
	if err != nil {
		effect.Output, effect.Truncated = effect.Output+exit.Output, effect.Truncated || exit.Truncated
		return fmt.Errorf("%s %s: %w", property, s.shown(argv), err)
	}
	return nil
}

// upgrade upgrades the server. After a successful upgrade the run is done: the next
// run asks the helper again. After a failed optional one the reply is judged again,
// without its upgrade.
func (s *server) upgrade(ctx context.Context, stage model.Stage, a *answer, effect *model.Effect) (done bool, err error) {
	to := a.reply.Upgrade
	err = s.command(ctx, stage, "on_upgrade", s.onUpgrade, []string{"SETTLE_UPGRADE_VERSION=" + to}, effect)
	if err == nil {
		var now string
		now, err = s.runningVersion(ctx)
		switch {
		case err != nil:
		case contract.HasVersion(now, to):
			effect.Reason = "upgraded to " + to
			return true, nil
		default:
			err = fmt.Errorf("on_upgrade %s: the version is %q after it, not %q", s.shown(s.onUpgrade), now, to)
		}
	}
	if !s.upgradeOptional || ctx.Err() != nil {
		return false, err
	}
	effect.Warn(err.Error() + "; the upgrade is optional")
	a.verdict, err = s.judge(a, true)
	return false, err
}
