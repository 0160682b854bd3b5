package server

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/model"
)

// drainedFile exists from the operator's command before until its command after has succeeded. It is
// on the host, so that a colleague's apply finds it too.
func (g *Guest) drainedFile() string { return g.drainedFileOf(g.Site.Name) }

func (g *Guest) drainedFileOf(name string) string {
	return filepath.Join(g.login.home, "drained", name)
}

// IsDrained reports whether the operator's command after is owed to this host.
func (g *Guest) IsDrained() bool {
	if !g.HasHooks {
		return false
	}
	_, err := os.Stat(g.drainedFile())
	return err == nil
}

// OpenGate tells the operator of an earlier run that has left the host drained, and returns the
// run.Request.Gate of this one, or nil. isWhole says that the run checks all resources.
func (g *Guest) OpenGate(isWhole bool) func(context.Context) bool {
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
			if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, nil, 0o600)); err != nil { // the run may repair a full disk
				g.link.Send(wire.Message{Log: "the host cannot remember that the command after is owed: " + err.Error()})
			}
			answer, _ = g.link.ask(ctx, wire.Message{WillChange: true}) // the end of the connection is no
		})
		return answer.Proceed
	}
}

// awaitRelease waits for the operator's command after. Without an answer it stays owed.
func (g *Guest) awaitRelease(report *model.Report) {
	if mode.Parse(report.Mode) == mode.Plan || !exit.IsSuccess(report.ExitCode) || !g.IsDrained() {
		return
	}
	if order, _ := g.link.current.Load().receive(g.signals); order.Release {
		_ = os.Remove(g.drainedFile()) // otherwise the next apply runs the command once more
	}
}
