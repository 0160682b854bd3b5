package client

import (
	"context"
	"errors"
	"math"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// unshared disables ssh's ControlMaster connection sharing. Unlike -oControlPath, it overrides an earlier option.
const unshared = "-Snone"

// probeScript prints the host's boot id, formatted like the "system" line of start.sh. It writes no files.
const probeScript = `printf '\n@%s system boot id =%s\n' settle "$(cat /proc/sys/kernel/random/boot_id 2>/dev/null)"` + "\n"

var errSilent = errors.New("the host sends no heartbeat")

// Config is the effective ssh configuration for a login, as printed by ssh -G. It is empty if the ssh command does not
// support -G.
type Config map[string]string

// ReadConfig runs ssh -G, which does not connect to the host.
func (d *Dialer) ReadConfig(ctx context.Context, login hosts.Login) Config {
	ctx, cancel := context.WithTimeout(ctx, loginTime)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", append([]string{"-c", shellText(d.Command), "SETTLE_SSH", "-G"}, sshArgs(login, true)...)...)
	cmd.WaitDelay = endTime
	out, _ := cmd.Output()
	config := Config{}
	for line := range strings.Lines(string(out)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		config[key] = value
	}
	return config
}

// MayShare reports whether ssh may have reused an existing connection (ControlMaster) for the login.
func (c Config) MayShare() bool { return c["hostname"] == "" || c["controlpath"] != "" }

// Move returns the login to use after the run (--next-login), given that c is the configuration for login. If the address
// or port changes, it sets HostKeyAlias so that ssh expects the same host key.
func (c Config) Move(login hosts.Login) hosts.Login {
	next, known := login.Moved(), c["hostkeyalias"]
	switch {
	case c["hostname"] == "" || next.Address == login.Address && next.Port == login.Port:
		return next
	case known != "":
	case c["port"] == "22":
		known = c["hostname"]
	default:
		known = "[" + c["hostname"] + "]:" + c["port"]
	}
	next.Options = slices.Concat(next.Options, []string{"-oHostKeyAlias=" + known})
	return next
}

// anew returns login with connection sharing disabled and a short connect timeout.
func (d *Dialer) anew(login hosts.Login) hosts.Login {
	login.Options, login.Timeout = slices.Concat(login.Options, []string{unshared}), int(math.Ceil(d.Beat.Pace().Seconds()))
	return login
}

// Probe tests that a fresh login works, and that it reaches the machine with the given boot id.
func (d *Dialer) Probe(ctx context.Context, login hosts.Login, boot string) *Error {
	prober := *d
	prober.probes = true
	c, failure := prober.logIn(ctx, d.anew(login))
	if failure != nil {
		return failure
	}
	defer context.AfterFunc(ctx, c.kill)()
	words, err := prober.awaitSystem(c, login)
	if err != nil {
		return c.explain(err, "start a shell", Unreachable)
	}
	c.close()
	if found := strings.TrimPrefix(words[2], "="); found != "" && found != boot {
		return &Error{Stage: Unusable, Message: "the login leads to another machine"}
	}
	return nil
}

// Reconnect is like Connect, but never reuses an existing ssh connection.
func (d *Dialer) Reconnect(ctx context.Context, login hosts.Login) (*Session, *Error) {
	s, err := d.Connect(ctx, d.anew(login))
	failure, _ := errors.AsType[*Error](err)
	return s, failure
}

var refusal = model.Pattern(`Permission denied \(|Too many authentication failures|Host key verification failed`)

// IsRefusal reports whether the host was reached, but the login was rejected.
func (e *Error) IsRefusal() bool { return e.Stage != Unreachable || refusal().MatchString(e.Said) }

// Rejoin reattaches to a run whose connection was lost, and returns its report.
func (s *Session) Rejoin(w wire.Watched, with Partner) (Result, error) {
	s.order(wire.Order{Rejoin: &w})
	s.startBeat()
	return s.follow(with)
}

func (s *Session) judge(q wire.LoginQuestion, with Partner) {
	s.startBeat()
	if answer := with.Login(q); answer != nil {
		s.order(wire.Order{Login: answer})
	}
}

func (s *Session) startBeat() {
	if s.isBeating {
		return
	}
	s.isBeating = true
	go func() {
		for tick := time.Tick(time.Duration(s.beat)); ; {
			select {
			case <-tick:
				s.order(wire.Order{Beat: true})
			case <-s.conn.done:
				return
			}
		}
	}()
}

// listen returns the next protocol line. If heartbeats are on, it fails when the host is silent for too long. Only time
// spent in listen counts.
func (s *Session) listen() ([]byte, error) {
	if !s.isBeating {
		return s.conn.next()
	}
	silence := time.AfterFunc(s.beat.Silence(), s.conn.kill)
	line, err := s.conn.next()
	if !silence.Stop() {
		return nil, errSilent
	}
	return line, err
}
