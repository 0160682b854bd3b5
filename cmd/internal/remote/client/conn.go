// Package client is the operator's end of an ssh connection. It runs the user's own ssh once
// for each host, starts settle there, and reads what it reports. All that a host sends is data,
// and bounded: see conn.next and Session.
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

	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
)

// Bounds on the output of a host, in bytes.
const (
	maxLine  = 16 << 20
	maxNoise = 16 << 20 // of all lines that are not settle's
)

// endTime is how long ssh may take to end by itself.
const endTime = 2 * time.Second

// sshFailed is the exit code of ssh for its own errors.
const sshFailed = 255

// batchMode is the option of an ssh that asks no questions.
const batchMode = "-oBatchMode=yes"

// conn is one process of ssh.
type conn struct {
	cmd    *exec.Cmd
	done   <-chan struct{}
	kill   context.CancelFunc
	lines  *bufio.Scanner
	writes chan io.Reader // nil closes the input
	stderr tail           // of ssh
	noise  tail           // of the host, between the lines of settle
	noisy  int            // bytes of it so far
	master *conn          // the connection through which this one was made; may be nil
}

// sshArgs returns the arguments of ssh. Of two values of an option ssh takes the first, so
// those in the user's command win. None of these concerns host keys.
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

// shellText returns the text that runs a command with the shell's arguments. Ctrl-C reaches ssh
// too, which has to stay: it carries the interrupt to the host, and the report back.
func shellText(command string) string {
	command = cmp.Or(strings.TrimSpace(command), "ssh")
	if !strings.ContainsAny(command, ";&|(\n") && !strings.Contains(strings.Fields(command)[0], "=") {
		command = "exec " + command // then a signal to the process ends ssh itself
	}
	return `trap '' INT QUIT; ` + command + ` "$@"`
}

// dial starts ssh. It ends with the context.
func dial(ctx context.Context, command string, args []string) (*conn, error) {
	ctx, kill := context.WithCancel(ctx)
	c := &conn{done: ctx.Done(), kill: kill, writes: make(chan io.Reader, 16)}
	c.cmd = exec.CommandContext(ctx, "sh", append([]string{"-c", shellText(command), "SETTLE_SSH"}, args...)...)
	in, noInput := c.cmd.StdinPipe()
	out, noOutput := c.cmd.StdoutPipe()
	if slices.Contains(args, batchMode) { // the option does not reach the ssh of a jump host, and that of a ControlMaster catches INT
		c.cmd.SysProcAttr, c.cmd.Env = withoutTerminal(), append(os.Environ(), "SSH_ASKPASS_REQUIRE=never")
	}
	c.cmd.Stderr, c.cmd.WaitDelay = &c.stderr, endTime // a master of ControlPersist may keep standard error
	c.cmd.Cancel = func() error { return c.cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmp.Or(noInput, noOutput, c.cmd.Start()); err != nil {
		kill()
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = out.Close() }) // a child of the command may hold the other end
	c.lines = bufio.NewScanner(out)
	c.lines.Buffer(nil, maxLine)
	c.lines.Split(splitLines)
	go c.write(in)
	return c, nil
}

// splitLines is bufio.ScanLines that keeps a carriage return, which may be output of settle run.
func splitLines(data []byte, atEOF bool) (advance int, line []byte, err error) {
	advance, line, err = bufio.ScanLines(data, atEOF)
	if advance > 0 {
		line = bytes.TrimSuffix(data[:advance], []byte("\n"))
	}
	return advance, line, err
}

// write is apart from reading, so that neither end can block the other.
func (c *conn) write(in io.WriteCloser) {
	defer in.Close()
	for {
		select {
		case data := <-c.writes:
			if data == nil {
				return
			}
			if _, err := io.Copy(in, data); err != nil { // reading finds out why ssh has ended
				_ = in.Close() // the host must not wait for the rest
			}
		case <-c.done:
			return
		}
	}
}

func (c *conn) send(data []byte) { c.stream(bytes.NewReader(data)) }

// stream sends all bytes of a reader after the earlier writes. nil closes the input.
func (c *conn) stream(data io.Reader) {
	select {
	case c.writes <- data:
	case <-c.done:
	}
}

// next returns what follows the mark in the next line that has one, or io.EOF.
func (c *conn) next() ([]byte, error) {
	for c.lines.Scan() {
		line := bytes.TrimSuffix(c.lines.Bytes(), []byte("\r"))
		if _, text, ok := bytes.Cut(line, []byte(wire.Mark)); ok { // sudo puts words before its prompt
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

// close ends the input of the host, and returns the exit code of ssh; -1 after a signal.
func (c *conn) close() int {
	if c.cmd.ProcessState == nil {
		late := time.AfterFunc(endTime, c.kill)
		c.stream(nil)
		_ = c.cmd.Wait() // the state has the exit code
		late.Stop()
		if c.kill(); c.master != nil {
			c.master.close()
		}
	}
	return c.cmd.ProcessState.ExitCode()
}

// explain closes a connection after an error, and returns that with the last words of those who
// know the cause. doing is what the host was asked to do, and lost the stage if ssh has failed.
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
		return &Error{Stage: lost, Message: cmp.Or(lastLine(ssh), ended), Said: ssh}
	}
	said := cmp.Or(host, ssh)
	return &Error{Stage: Unusable, Message: doing + ": " + cmp.Or(lastLine(said), ended), Said: said}
}
