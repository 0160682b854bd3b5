package server

import (
	"bufio"
	"io"
	"net"
	"os"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// rejoin attaches a new ssh login to a run that lost its controller. If the run has ended, rejoin cancels the pending
// rollback, and sends the stored report. It does not lock the state.
func rejoin(link *Link, w wire.Watched) error {
	home, err := os.Getwd()
	if err != nil {
		return err
	}
	p := placeOf(home, w.Run)
	if conn := p.dial(); conn != nil {
		relay(link.current.Load(), conn)
		return nil
	}
	release, _ := p.lock(shared) // waits for a rollback that the timer has started
	defer release()
	if readOrNil(p.file("deadline")) != nil {
		p.disarm()
	}
	p.remove()
	report, err := findReport(w)
	if err != nil {
		report = &model.Report{Run: w.Run, ExitCode: exit.Later, Error: "the connection broke, and the report of the run cannot be read: " + err.Error()}
	}
	for i := range report.Checks {
		if c := &report.Checks[i]; c.ID == model.CheckLogin && c.AfterUndo != "" {
			c.AfterUndo = model.CheckPassed // login works now, although the run had stopped waiting
		}
	}
	link.SendReport(*report, false)
	return nil
}

// relay forwards orders and complete messages between the controller and the run, until the run ends or drops the
// connection.
func relay(c *line, conn net.Conn) {
	defer conn.Close()
	_, _ = io.WriteString(conn, `{"beat":true}`+"\n") // the read below detects a closed socket
	go func() {
		_, _ = io.Copy(conn, c.rest)
		_ = conn.Close()
	}()
	for in := bufio.NewReader(conn); ; {
		text, err := in.ReadBytes('\n')
		if err != nil {
			return
		}
		c.send(text)
	}
}

// findReport returns a run's stored report, including any later rollback by the timer.
func findReport(w wire.Watched) (*model.Report, error) {
	store, err := state.Locate(w.StateDir, w.Identity)
	if err != nil {
		return nil, err
	}
	snapshot, err := store.Read()
	if err != nil {
		return nil, err
	}
	_, report, err := snapshot.Report(w.Run)
	if err != nil {
		return nil, err
	}
	if report == nil {
		report = &model.Report{Run: w.Run, ExitCode: exit.Failed, Error: "the run was killed on the host, and left no report"}
	}
	later, err := snapshot.RunsAfter(w.Run)
	for i := range later {
		if _, other, _ := snapshot.Report(later[i].Run); other != nil && other.Undo != nil && other.Undo.Run == w.Run {
			report.Undo, report.ExitCode = other.Undo, exit.Failed
			if len(report.Undo.Resources) == 0 {
				report.Undo.Resources = other.Resources
			}
		}
	}
	return report, err
}
