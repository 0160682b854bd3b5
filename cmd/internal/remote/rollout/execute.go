package rollout

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/remote/client"
)

// Execute runs shell text on the hosts in place of settle. It returns the results by host, and nil for a host that has not begun.
func (r *Run) Execute(ctx context.Context, b Batches, text string) []*client.Executed {
	results := make([]*client.Executed, len(r.Hosts))
	r.startAll(ctx, b, func(ctx context.Context, n int) (client.Result, error) {
		shell, err := r.Dialer.OpenShell(ctx, r.Hosts[n].Login, text)
		if err != nil {
			return client.Result{}, err
		}
		r.mu.Lock()
		r.sessions[n] = &session{Session: shell.Session}
		r.mu.Unlock()
		if ctx.Err() != nil { // the signal came before the session was known
			return client.Result{}, errNotBegun
		}
		e, err := shell.Execute()
		results[n] = &e
		report := r.Blank()
		if err == nil && *e.Exit != 0 {
			report.ExitCode, report.Error = exit.Failed, fmt.Sprintf("exit %d", *e.Exit)
		}
		return client.Result{Report: report}, err
	})
	return results
}
