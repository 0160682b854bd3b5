package rollout

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
)

// Execute runs a shell command on the hosts, for `settle run`. The results are indexed like Hosts, and are nil for hosts
// that did not start.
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
		if ctx.Err() != nil { // a signal arrived before the session was registered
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
