package server

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// drainedFile returns the path of a marker that exists from the controller's `before` hook until its `after` hook succeeds.
// It is stored on the host, so that another user's apply finds it too.
func (g *Guest) drainedFile() string { return g.drainedFileOf(g.Site.Name) }

func (g *Guest) drainedFileOf(name string) string {
	return filepath.Join(g.login.home, "drained", name)
}

// IsDrained reports whether the controller's `after` hook is still pending for this host.
func (g *Guest) IsDrained() bool {
	if !g.HasHooks {
		return false
	}
	_, err := os.Stat(g.drainedFile())
	return err == nil
}

// NewBeforeHook returns the run.Remote.BeforeHook that waits for the controller's `before` hook, or nil if there are
// no hooks. It also notifies the controller if an earlier run left the `after` hook pending. isWhole means that this
// run checks all resources.
func (g *Guest) NewBeforeHook(isWhole bool) func(context.Context) bool {
	if !g.HasHooks {
		return nil
	}
	if g.IsDrained() {
		g.link.Send(wire.Message{Drained: &wire.Drained{IsWhole: isWhole}})
	}
	var once sync.Once
	var answer wire.Order
	return func(ctx context.Context) bool {
		once.Do(func() {
			file := g.drainedFile()
			if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, nil, 0o600)); err != nil { // not fatal: the run may fix a full disk
				g.link.Send(wire.Message{Log: "the host cannot remember that the command after is owed: " + err.Error()})
			}
			answer, _ = g.link.ask(ctx, wire.Message{WillChange: true}) // a closed connection means no
		})
		return answer.Proceed
	}
}

// awaitRelease waits for the controller's `after` hook to succeed, and then removes the drained marker. Without a reply,
// the hook stays pending.
func (g *Guest) awaitRelease(report *model.Report) {
	if mode.Parse(report.Mode) == mode.Plan || !exit.HasFinished(report) || !g.IsDrained() {
		return
	}
	if order, _ := g.link.current.Load().receive(g.signals); order.Release {
		_ = os.Remove(g.drainedFile()) // on failure, the next apply repeats the hook
	}
}
