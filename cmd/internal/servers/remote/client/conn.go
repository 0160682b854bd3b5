// Package client is the controller's end of an ssh connection. (The controller is the machine where the user starts
// settle.) It runs the user's ssh command for each host, starts settle there, and reads its messages. Packages rollout,
// operator and payload use it. Start at Dialer.Connect and Session.Run.
//
// Host output is treated only as data, and its size is limited: see conn.next and Session.
package client

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// Limits on a host's output, in bytes.
const (
	maxLine  = 16 << 20
	maxNoise = 16 << 20 // total for lines that are not protocol messages
)

// endTime is how long to wait for ssh to exit before killing it.
const endTime = 2 * time.Second

// sshFailed is the exit code of ssh for its own errors.
const sshFailed = 255

// batchMode is the ssh option that disables prompts.
const batchMode = "-oBatchMode=yes"

// conn is a running ssh process.
type conn struct {
	cmd    *exec.Cmd
	done   <-chan struct{}
	kill   context.CancelFunc
	lines  *bufio.Scanner
	writes chan io.Reader // data for ssh's stdin; nil closes stdin
	stderr tail
	noise  tail  // host output that is not a protocol message
	noisy  int   // total bytes written to noise
	master *conn // the connection that this one is multiplexed over; may be nil
}

// sshArgs returns the arguments for ssh. ssh uses the first value of a repeated option, so options in the user's command
// take precedence. None of the defaults affects host key checking.
func sshArgs(l hosts.Login, isBatch bool) []string {
	args := []string{"-T", "-oRemoteCommand=none", "-oClearAllForwardings=yes", "-oConnectTimeout=" + strconv.Itoa(cmp.Or(l.Timeout, 30)), "-oServerAliveInterval=20"}
	if isBatch {
		args = append(args, batchMode)
	}
	args = append(args, l.Options...)
	if l.Port != "" {
		args = append(args, "-p", l.Port)
	}
	if l.KeyFile != "" {
		args = append(args, "-i", l.KeyFile)
	}
	if l.User != "" {
		return append(args, l.User+"@"+l.Address, "sh")
	}
	return append(args, l.Address, "sh")
}

// shellText returns a script that runs the ssh command with the shell's arguments. It ignores Ctrl-C, because ssh must stay
// alive to forward the interrupt to the host and return the report.
func shellText(command string) string {
	command = cmp.Or(strings.TrimSpace(command), "ssh")
	if !strings.ContainsAny(command, ";&|(\n") && !strings.Contains(strings.Fields(command)[0], "=") {
		command = "exec " + command // so that signals reach ssh, not the shell
	}
	return `trap '' INT QUIT; ` + command + ` "$@"`
}

// dial starts ssh. Canceling ctx terminates the process.
func dial(ctx context.Context, command string, args []string) (*conn, error) {
	ctx, kill := context.WithCancel(ctx)
	c := &conn{done: ctx.Done(), kill: kill, writes: make(chan io.Reader, 16)}
	c.cmd = exec.CommandContext(ctx, "sh", append([]string{"-c", shellText(command), "SETTLE_SSH"}, args...)...)
	in, noInput := c.cmd.StdinPipe()
	out, noOutput := c.cmd.StdoutPipe()
	if slices.Contains(args, batchMode) { // detach: a jump host's ssh ignores BatchMode, and a ControlMaster client catches SIGINT
		c.cmd.SysProcAttr, c.cmd.Env = withoutTerminal(), append(os.Environ(), "SSH_ASKPASS_REQUIRE=never")
	}
	c.cmd.Stderr, c.cmd.WaitDelay = &c.stderr, endTime // a ControlPersist master may keep stderr open
	c.cmd.Cancel = func() error { return c.cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmp.Or(noInput, noOutput, c.cmd.Start()); err != nil {
		kill()
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = out.Close() }) // a child process may keep the pipe open
	c.lines = bufio.NewScanner(out)
	c.lines.Buffer(nil, maxLine)
	c.lines.Split(splitLines)
	go c.write(in)
	return c, nil
}

// splitLines is like bufio.ScanLines, but keeps a trailing carriage return, which may be part of `settle run` output.
func splitLines(data []byte, atEOF bool) (advance int, line []byte, err error) {
	advance, line, err = bufio.ScanLines(data, atEOF)
	if advance > 0 {
		line = bytes.TrimSuffix(data[:advance], []byte("\n"))
	}
	return advance, line, err
}

// write copies queued data to ssh's stdin. It runs in its own goroutine, so that neither end can block the other.
func (c *conn) write(in io.WriteCloser) {
	defer in.Close()
	for {
		select {
		case data := <-c.writes:
			if data == nil {
				return
			}
			if _, err := io.Copy(in, data); err != nil { // the reading side reports why ssh exited
				_ = in.Close() // so that the host does not wait for the remaining data
			}
		case <-c.done:
			return
		}
	}
}

func (c *conn) send(data []byte) { c.stream(bytes.NewReader(data)) }

// stream queues data to be written to ssh's stdin. nil closes stdin.
func (c *conn) stream(data io.Reader) {
	select {
	case c.writes <- data:
	case <-c.done:
	}
}

// next returns the text after wire.Mark on the next line that contains the mark, or io.EOF.
func (c *conn) next() ([]byte, error) {
	for c.lines.Scan() {
		line := bytes.TrimSuffix(c.lines.Bytes(), []byte("\r"))
		if _, text, ok := bytes.Cut(line, []byte(wire.Mark)); ok { // not a prefix test: sudo prints text before its prompt
			return text, nil
		}
		_, _ = c.noise.Write(append(line[:len(line):len(line)], '\n'))
		if c.noisy += len(c.lines.Bytes()) + 1; c.noisy > maxNoise {
			return nil, fmt.Errorf("the host sends more than %d MiB of text that is not from settle", maxNoise>>20)
		}
	}
	if errors.Is(c.lines.Err(), bufio.ErrTooLong) {
		return nil, fmt.Errorf("the host sends a line of more than %d MiB", maxLine>>20)
	}
	return nil, io.EOF
}

// close closes ssh's stdin, waits, and returns its exit code, or -1 if a signal killed it.
func (c *conn) close() int {
	if c.cmd.ProcessState == nil {
		late := time.AfterFunc(endTime, c.kill)
		c.stream(nil)
		_ = c.cmd.Wait() // the exit code is in ProcessState
		late.Stop()
		if c.kill(); c.master != nil {
			c.master.close()
		}
	}
	return c.cmd.ProcessState.ExitCode()
}

// explain closes the connection after err, and returns an Error with the last output of ssh or the host. doing describes
// the failed step, and lost is the Stage to report if ssh itself failed.
func (c *conn) explain(err error, doing string, lost Stage) *Error {
	if !errors.Is(err, io.EOF) {
		c.kill()
		c.close()
		return &Error{Stage: Unusable, Message: doing + ": " + err.Error()}
	}
	code := c.close()
	ssh, host := c.stderr.take(), c.noise.take()
	ended := fmt.Sprintf("ssh ended with %s", c.cmd.ProcessState)
	if code == sshFailed || code < 0 {
		return &Error{Stage: lost, Message: cmp.Or(model.LastLine(ssh), ended), Said: ssh}
	}
	said := cmp.Or(host, ssh)
	return &Error{Stage: Unusable, Message: doing + ": " + cmp.Or(model.LastLine(said), ended), Said: said}
}
