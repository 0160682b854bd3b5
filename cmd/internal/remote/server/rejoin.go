package server

import (
	"bufio"
	"io"
	"net"
	"os"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/run/state"
	"github.com/settle-cm/settle/model"
)

// rejoin connects a new login with a run that has lost its operator. If the run has ended, the
// login confirms it, and gets its stored report. It takes no lock of the state.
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
	release, _ := p.lock(shared) // waits for an undo that the timer has begun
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
		if c := &report.Checks[i]; c.ID == model.CheckLogin && c.AfterUndo == model.CheckFailed {
			c.AfterUndo = model.CheckPassed // this login has come after the run had stopped waiting
		}
	}
	link.SendReport(*report, false)
	return nil
}

// relay passes orders and whole messages on, until the run ends or drops the connection.
func relay(c *line, conn net.Conn) {
	defer conn.Close()
	_, _ = io.WriteString(conn, `{"beat":true}`+"\n") // reading finds out that the run has ended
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

// findReport returns the stored report of a run, with the undo that the timer has made of it.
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
