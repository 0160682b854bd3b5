package client

import (
	"cmp"
	"context"
	_ "embed" // start.sh
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
)

//go:embed start.sh
var startScript string

// loginTime limits a non-interactive login. ssh's own ConnectTimeout ends once the server has sent its greeting.
const loginTime = 2 * time.Minute

// Dialer connects to hosts.
type Dialer struct {
	Command  string  // shell command that replaces ssh; may be empty
	Password *string // default sudo password; if nil, sudo must not prompt
	Programs *Programs

	// Terminal waits for exclusive use of the terminal, so that ssh can prompt. It is nil in a non-interactive run.
	Terminal func() (release func())
	Alone    bool // the run has only one host

	Beat wire.Beat

	probes   bool     // only test the login; do not start settle
	executes []string // if set, run execute.sh with these arguments instead of settle
}

// Connect logs in to a host and starts settle there. ctx applies only while connecting; the session lasts until it is
// closed. Every error is an *Error.
func (d *Dialer) Connect(ctx context.Context, login hosts.Login) (*Session, error) {
	c, failure := d.logIn(ctx, login)
	if failure != nil {
		return nil, failure
	}
	defer context.AfterFunc(ctx, c.kill)()
	system, err := d.awaitSystem(c, login)
	if err == nil {
		err = d.Programs.start(c, system)
	}
	if err != nil {
		return nil, d.explainStart(c, err, "start settle", login)
	}
	return &Session{conn: c, beat: d.Beat}, nil
}

// explainStart is like conn.explain, but improves the message for common sudo failures.
func (d *Dialer) explainStart(c *conn, err error, doing string, login hosts.Login) *Error {
	failure := c.explain(err, doing, Unreachable)
	switch {
	case !d.UsesSudo(login):
	case strings.Contains(failure.Said, "is not allowed to execute"):
		failure.Message, failure.Said = doing+": sudoers does not allow this user to run sh as root", ""
		failure.isDeniedBySudoers = true
	case d.PasswordFor(login) == nil && strings.HasPrefix(model.LastLine(failure.Said), "sudo") &&
		strings.Contains(model.LastLine(failure.Said), "required"):
		failure.Message += "; use --ask-sudo"
	}
	return failure
}

// UsesSudo reports whether settle runs under sudo if the login user is not root.
func (d *Dialer) UsesSudo(login hosts.Login) bool { return login.Sudo == "true" }

// PasswordFor returns the sudo password for login, or nil.
func (d *Dialer) PasswordFor(login hosts.Login) *string { return cmp.Or(login.Password, d.Password) }

// logIn connects to a host. With several hosts, it first tries with ssh prompts disabled. Hosts that need a prompt are then
// retried one at a time.
func (d *Dialer) logIn(ctx context.Context, login hosts.Login) (*conn, *Error) {
	if d.Terminal == nil || !d.Alone {
		limited, cancel := context.WithTimeout(ctx, loginTime)
		defer cancel()
		c, failure := d.greetPatiently(limited, login)
		if failure != nil && errors.Is(limited.Err(), context.DeadlineExceeded) {
			failure.Stage, failure.Message = Unreachable, "the login did not end within two minutes"
		}
		if d.Terminal == nil {
			return d.leaveTerminal(ctx, c, login), failure
		}
		if failure == nil || !needsPerson(failure) {
			return c, failure
		}
	}
	defer d.Terminal()()
	c, failure := d.greet(ctx, login, sshArgs(login, false))
	return d.leaveTerminal(ctx, c, login), failure
}

// leaveTerminal replaces c with a connection detached from the terminal, if a ControlMaster provides one without a new
// login. A multiplexed ssh client exits on Ctrl-C, so it could not forward the interrupt.
func (d *Dialer) leaveTerminal(ctx context.Context, c *conn, login hosts.Login) *conn {
	if slices.Contains(login.Options, unshared) {
		return c
	}
	terminal, err := os.Open("/dev/tty")
	if err != nil {
		return c
	}
	if _ = terminal.Close(); c == nil {
		return nil
	}
	other, failure := d.greet(ctx, login, append([]string{"-oProxyCommand=false", "-oControlMaster=no"}, sshArgs(login, true)...))
	if failure != nil {
		return c
	}
	c.stream(nil) // without ControlPersist, c is the master, and exits after the new connection
	other.master = c
	return other
}

// dropped matches ssh's entire error output when the server closes the connection before its greeting.
var dropped = model.Pattern(`\A(((kex|ssh)_exchange_identification: .*|banner exchange: .*: Broken pipe|Connection (closed|reset) by \S+ port \d+)\n?)+\z`)

// greetPatiently is like greet, but retries dropped connections. By default sshd drops some logins when more than ten are
// pending (MaxStartups), and a jump host receives the logins for all hosts.
func (d *Dialer) greetPatiently(ctx context.Context, login hosts.Login) (*conn, *Error) {
	const firstPause, lastPause = 250 * time.Millisecond, 4 * time.Second
	for pause := firstPause; ; pause *= 2 {
		c, failure := d.greet(ctx, login, sshArgs(login, d.Terminal != nil))
		if failure == nil || d.Alone || pause > lastPause || failure.Stage != Unreachable || !dropped().MatchString(failure.Said) {
			return c, failure
		}
		if model.Sleep(ctx, pause/2+rand.N(pause)) != nil {
			return nil, failure
		}
	}
}

// needsPerson reports whether ssh might succeed if it could prompt for a password, a passphrase or an unknown host key. It
// checks the output, because ssh has one exit code for all failures.
func needsPerson(e *Error) bool {
	return e.Stage == Unreachable && (strings.Contains(e.Said, "Permission denied") ||
		strings.Contains(e.Said, "Host key verification failed") && !strings.Contains(e.Said, "HAS CHANGED"))
}

// greet starts ssh, and returns once a shell on the host has read the startup script.
func (d *Dialer) greet(ctx context.Context, login hosts.Login, args []string) (*conn, *Error) {
	if ctx.Err() != nil {
		return nil, &Error{Stage: Unreachable, Message: context.Cause(ctx).Error()}
	}
	c, err := dial(context.WithoutCancel(ctx), d.Command, args)
	if err != nil {
		return nil, &Error{Stage: Unusable, Message: "start ssh: " + err.Error()}
	}
	defer context.AfterFunc(ctx, c.kill)()
	c.send([]byte(d.script(login)))
	for {
		word, err := c.next()
		if err != nil {
			return nil, c.explainNoShell(err)
		}
		if string(word) == "connected" {
			c.noise.take()  // discard the output of login scripts
			c.stderr.take() // discard the ssh banner
			return c, nil
		}
	}
}

// explainNoShell is like explain, for a login that ended before sh had started.
func (c *conn) explainNoShell(err error) *Error {
	const noSession = 254 // sshd's exit code if PAM or /etc/nologin refuses the session
	failure := c.explain(err, "start a shell", Unreachable)
	if c.cmd.ProcessState.ExitCode() == noSession { // the last line of output may be from the message of the day
		failure.Message = "start a shell: PAM or /etc/nologin refuses the session; see sshd's log on the host"
	}
	return failure
}

// script returns the startup script, which sh reads from stdin. That way the user's login shell, which may be csh or fish,
// only has to parse the word "sh". The script is a single command, because sh reads ahead.
func (d *Dialer) script(login hosts.Login) string {
	var lines []string
	script := startScript
	if d.probes {
		script = probeScript
	}
	if d.executes != nil {
		script = executeScript
	}
	for line := range strings.Lines(script) {
		if line = strings.TrimLeft(line, " "); line[0] != '#' { // strip comments, because sudo logs its command line
			lines = append(lines, line)
		}
	}
	var sudo string
	switch {
	case !d.UsesSudo(login):
	case d.PasswordFor(login) != nil:
		sudo = "sudo -H -S -p " + posix.Quote("\n"+wire.Mark+"password\n") + " --"
	default:
		sudo = "sudo -H -n --"
	}
	if sudo != "" {
		sudo = `[ "$(id -u)" = 0 ] || set -- ` + sudo + ` "$@"; `
	}
	return `{ printf '\n` + wire.Mark + `connected\n'; set -- sh -c ` + posix.Join(append([]string{strings.Join(lines, "")}, d.executes...)) + "; " + sudo + `exec "$@" 2>&1; }` + "\n"
}

// awaitSystem answers sudo's password prompt, and returns the fields of the startup script's "system" line, which describes
// the host. The password is sent only after a prompt, because the script would otherwise read it as a command.
func (d *Dialer) awaitSystem(c *conn, login hosts.Login) ([]string, error) {
	password := d.PasswordFor(login)
	for isAnswered := false; ; isAnswered = true {
		line, err := c.next()
		words := strings.Fields(string(line))
		switch {
		case err != nil:
			return nil, err
		case len(words) == 4 && words[0] == "system":
			c.noise.take()
			return words[1:], nil
		case string(line) != "password" || password == nil || !d.UsesSudo(login):
			return nil, fmt.Errorf("the host answers %.40q", line)
		case isAnswered:
			return nil, errors.New("sudo does not accept the password")
		}
		c.send([]byte(*password + "\n"))
	}
}
