//go:build linux || darwin

package proc

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/internal/activity"
)

// terminalPace is how often settle looks for the end of a command on the terminal.
const terminalPace = 20 * time.Millisecond

// Run runs a command with settle's standard input, and restores the terminal's mode afterwards. It ends the command and
// returns errors as the function Run does. It keeps no output, and ignores the fields of c for input, output and the user,
// except for Stdout.Original if standard output gets a pipe.
func (t Terminal) Run(ctx context.Context, c model.Command) (model.Exit, error) {
	if ctx.Err() != nil {
		return model.Exit{}, &Interrupted{context.Cause(ctx)}
	}
	activity.Begin()
	defer activity.End()
	defaultSignals()
	wake, err := newWaker(ctx)
	if err != nil {
		return model.Exit{}, &StartError{"cannot start another process: " + err.Error(), err}
	}
	defer wake.release()
	outputs, err := t.connect(&c)
	if err != nil {
		return model.Exit{}, &StartError{"cannot start another process: " + err.Error(), err}
	}
	mode := saveTerminalMode()
	j := &terminalJob{c: &c, wake: wake, family: newFamily(c.ProcessTag)}
	if err = j.start(ctx, outputs.files); err == nil {
		err = j.supervise(ctx)
	}
	if err == nil && t.FindInterrupt != nil {
		if by := t.FindInterrupt(j.exit); by != nil {
			j.terminate(syscall.SIGTERM) // a shell's background jobs ignore INT
			err = &Interrupted{by}
		}
	}
	mode.restore(j.family.groups)
	j.exit.Warnings = append(j.exit.Warnings, outputs.finish()...)
	return j.exit, cmp.Or(err, j.lost)
}

// terminalJob is a command that runs on the terminal.
type terminalJob struct {
	c      *model.Command
	wake   *waker
	pid    int // of the command's own process; 0 once it is reaped
	family family
	exit   model.Exit
	lost   error // why exit has no status
}

func (j *terminalJob) start(ctx context.Context, outputs [2]uintptr) (err error) {
	c := j.c
	if len(c.Argv) == 0 {
		return &StartError{"the command is empty", nil}
	}
	if err = checkDir(c.Dir); err != nil {
		return err
	}
	program := c.Argv[0]
	if !strings.Contains(program, "/") {
		if program, err = LookPath(program, c.Dir, c.Path); err != nil {
			return err
		}
	}
	defer passOnNohup()()
	attr := &syscall.ProcAttr{Dir: c.Dir, Env: c.Env, Files: []uintptr{os.Stdin.Fd(), outputs[0], outputs[1]}}
	if j.pid, err = forkWithRetry(ctx, c.Umask, program, c.Argv, attr); err != nil {
		return newForkError(c, nil, program, err)
	}
	j.exit.Began = true
	return nil
}

// supervise waits for the command to end. It returns why settle ended the command, if it did.
func (j *terminalJob) supervise(ctx context.Context) error {
	deadline := time.Now().Add(j.c.Timeout)
	if j.c.Started != nil {
		if err := j.c.Started(Identify(j.pid)); err != nil {
			j.terminate(syscall.SIGTERM)
			return err
		}
	}
	for !j.hasExited() {
		switch {
		case ctx.Err() != nil || j.wake.killed.Load():
			cause := cmp.Or(context.Cause(ctx), context.Canceled)
			sig, _ := signalOf(cause)
			j.terminate(cmp.Or(sig, syscall.SIGTERM))
			return &Interrupted{cause}
		case j.c.Timeout > 0 && time.Now().After(deadline):
			j.terminate(syscall.SIGTERM)
			return &TimedOut{j.c.Timeout}
		}
		j.pause()
	}
	if ctx.Err() != nil { // a closed terminal sends HUP to both, and the command may end before settle has signalled it
		j.terminate(syscall.SIGTERM)
		return &Interrupted{context.Cause(ctx)}
	}
	return nil
}

// pause waits for terminalPace, a cancel or KillAll.
func (j *terminalJob) pause() {
	_ = poll([]pollFd{{fd: int32(j.wake.r), events: pollIn}}, terminalPace) // after EINTR, the caller looks again
	j.wake.drain()
}

// hasExited reports whether the command's own process has ended, and collects its status if so.
func (j *terminalJob) hasExited() bool {
	if j.pid != 0 && hasExited(j.pid) {
		j.exit.Code, j.exit.Signal, j.lost = reap(j.pid)
		j.pid = 0
	}
	return j.pid == 0
}

// terminate ends all processes of the command: signal, grace, KILL.
func (j *terminalJob) terminate(sig syscall.Signal) {
	if j.c.Grace > 0 && !j.wake.killed.Load() {
		j.signalAll(sig, syscall.SIGCONT) // a stopped process handles no signal
		mayBeIgnored := sig != syscall.SIGTERM
		for until := time.Now().Add(j.c.Grace); time.Now().Before(until) && !j.wake.killed.Load(); j.pause() {
			if j.hasEnded() {
				return
			}
			if mayBeIgnored && j.pid == 0 {
				endIgnorers(j.family.list(0), sig)
				mayBeIgnored = false
			}
		}
	}
	for until := time.Now().Add(killGrace); time.Now().Before(until); j.pause() {
		j.signalAll(syscall.SIGKILL) // repeatedly: a process may fork just before it dies
		if j.hasEnded() {
			return
		}
	}
	if j.hasEnded() {
		return
	}
	j.exit.Warnings = append(j.exit.Warnings, fmt.Sprintf("not all of its processes have ended, even after SIGKILL: %v", j.family.list(j.pid)))
	if pid := j.pid; pid != 0 {
		j.exit.Signal = signalName(syscall.SIGKILL) // the signal that will end it
		go func() { _, _, _ = reap(pid) }()
	}
}

// signalAll signals the processes of the command one by one, because their group also has settle and the rest of its pipeline.
func (j *terminalJob) signalAll(signals ...syscall.Signal) {
	for _, pid := range j.family.list(j.pid) {
		for _, sig := range signals {
			_ = syscall.Kill(pid, sig) // ended, or not ours to signal
		}
	}
}

// hasEnded reports whether every process of the command has ended. It scans twice, because a process may fork and die during
// a scan.
func (j *terminalJob) hasEnded() bool {
	if !j.hasExited() || j.family.list(0) != nil {
		return false
	}
	return j.family.list(0) == nil
}
