package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/agent"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/config"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/machine"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
	"github.com/settle-cm/settle/providers/facts"
)

// configFlag belongs to the commands that run on a machine of the fleet.
type configFlag struct {
	Config string `default:"/etc/settle/fleet.yaml" placeholder:"FILE" env:"SETTLE_FLEET_CONFIG" help:"The configuration of this machine. Default: /etc/settle/fleet.yaml."`
}

// agentCommand is the work of a machine. With --once a timer or cron starts each round,
// without it the agent keeps a connection and hears of rollouts at once.
type agentCommand struct {
	configFlag
	Once bool `help:"Run once, and exit with the exit code of settle apply."`
}

// run does one round, or rounds until a signal. The lock comes first: two agents with one
// state directory would tell the same reports under two sequences. A second long-lived
// agent waits, so that an update of the package can start the new one before the old one
// has ended.
func (c *agentCommand) run(ctx context.Context, a *app) error {
	agent, err := newAgent(ctx, a, c.Config, !c.Once)
	if err != nil {
		return err
	}
	started, err := newOrigin(agent.Config)
	if err != nil {
		return exitWith(exitUnreadable, err)
	}
	unlock, err := agent.State.Lock(false)
	if errors.Is(err, machine.ErrLocked) {
		if c.Once {
			return exitWith(exitLater, err)
		}
		a.log.Info("waiting for another agent to end", "state", agent.State.Dir)
		unlock, err = waitForLock(ctx, agent.State)
	}
	if err != nil {
		return exitWith(exitUnwritten, err)
	}
	defer unlock()
	agent.Replaced = started.replaced
	if c.Once {
		code := agent.Round(ctx)
		if code == 0 && agent.Refused.Load() {
			code = exitRefused // unlike a network that is down, this does not pass by itself
		}
		return exitAfter(ctx, code)
	}
	agent.Quiet = true
	if err := loop(ctx, agent); !errors.Is(err, errRestart) {
		return err
	}
	return started.program.Restart() // the lock ends with this program
}

// waitForLock waits for the lock until the context ends.
func waitForLock(ctx context.Context, state *machine.State) (func(), error) {
	type result struct {
		unlock func()
		err    error
	}
	done := make(chan result, 1)
	go func() {
		unlock, err := state.Lock(true)
		done <- result{unlock, err}
	}()
	select {
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case r := <-done:
		return r.unlock, r.err
	}
}

// exitAfter returns the error that stands for the exit code of a round.
func exitAfter(ctx context.Context, code int) error {
	if ctx.Err() != nil {
		code = 128 + int(syscall.SIGTERM)
	}
	if code == 0 {
		return nil
	}
	return &exit{code: code}
}

// newAgent wires an agent from its configuration.
func newAgent(ctx context.Context, a *app, path string, keep bool) (*agent.Agent, error) {
	c, err := loadConfig(path)
	if err != nil {
		return nil, err
	}
	state, identity, err := machine.Open(c.State)
	if err != nil {
		return nil, exitWith(exitUnwritten, err)
	}
	settle := &runner.Settle{Path: c.Settle, StateDir: c.SettleState, Out: a.out, Err: a.err}
	if c.Settle == "settle" {
		settle.Path = a.settleProgram
	}
	if c.Identity != "" {
		settle.Env = []string{"SETTLE_IDENTITY=" + c.Identity}
	}
	built := &agent.Agent{
		Config: c, State: state, Identity: identity, Settle: settle, Sources: map[string]source.Source{},
		Labels: machineLabels(ctx, c), Version: version, Log: a.log, Now: time.Now,
	}
	if c.NATS != "" {
		if err := connectAgent(built, keep); err != nil {
			return nil, exitWith(exitInvalid, err)
		}
	}
	for _, r := range c.Releases {
		if r.From != "nats" {
			built.Sources[r.From] = fileSource(r.From, c.CA)
		}
	}
	return built, nil
}

// connectAgent gives an agent its connection. Without one it still applies what
// is in force; keep lets it connect later.
func connectAgent(a *agent.Agent, keep bool) error {
	context, err := bus.LoadContext(a.Config.NATS)
	if err != nil {
		return err
	}
	if context.InboxPrefix == "" {
		context.InboxPrefix = bus.MachineInbox(a.Config.Machine)
	}
	warn := func(err error) {
		a.Log.Warn("NATS", "err", err)
		if errors.Is(err, bus.ErrKey) {
			a.Refused.Store(true)
		}
	}
	conn, err := bus.Connect(context, a.Config.Fleet, bus.Options{Name: a.Config.Machine, Keep: keep, Once: !keep, Warn: warn})
	if err != nil {
		warn(err)
		return nil
	}
	a.Sources["nats"] = conn
	a.Teller = &agent.Bus{Conn: conn}
	a.Conn = conn
	return nil
}

// loadConfig reads fleet.yaml. A file that cannot be read exits 66 and a wrong one 65, as
// with settle.
func loadConfig(path string) (*config.Config, error) {
	c, err := config.Load(path)
	switch {
	case errors.Is(err, os.ErrNotExist), errors.Is(err, os.ErrPermission):
		return nil, exitWith(exitUnreadable, err)
	}
	return c, exitWith(exitInvalid, err)
}

// fileSource returns the source for a URL or a directory. The loader of the configuration
// has refused http and other schemes.
func fileSource(from, ca string) source.Source {
	if strings.HasPrefix(from, "https://") {
		return source.Web(from, source.NewClient(ca))
	}
	return source.Directory(from)
}

// machineLabels returns the labels of the configuration and the facts of this
// machine, as host.NAME, that a selector can name.
func machineLabels(ctx context.Context, c *config.Config) map[string]string {
	labels := maps.Clone(c.Labels)
	host, err := facts.Host(ctx)
	if err != nil {
		return labels
	}
	for name, value := range host {
		if text := fmt.Sprint(value); release.IsLabel("host."+name, text) {
			labels["host."+name] = text
		}
	}
	return labels
}

// adoptCommand settles which of two machines is the right one after a restore or a
// replacement. A person has to decide it: both have the same name, and each would accept
// its own word.
type adoptCommand struct{ configFlag }

// run notes every other instance that told under this machine's name, so that this one continues
// in its place. An agent that works now reads the note when its next round begins.
func (c *adoptCommand) run(ctx context.Context, a *app) error {
	built, err := newAgent(ctx, a, c.Config, false)
	if err != nil {
		return err
	}
	if built.Conn == nil {
		return exitWith(exitUnreadable, errors.New("adopt: there is no connection to NATS"))
	}
	defer built.Conn.Close()
	others, err := agent.OtherInstances(ctx, built)
	if err != nil {
		return exitWith(exitUnreadable, err)
	}
	if len(others) == 0 {
		return a.printf("no other machine has reported under the name %s\n", built.Config.Machine)
	}
	built.Identity.Adopted = append(built.Identity.Adopted, others...)
	if err := built.State.SaveIdentity(built.Identity); err != nil {
		return exitWith(exitUnwritten, err)
	}
	return a.printf("this machine takes the place of %s as %s\n", strings.Join(others, ", "), built.Config.Machine)
}

// statusCommand reads the state directory alone, so that it answers while the network is
// down.
type statusCommand struct {
	configFlag
	Output string `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"text or json."`
}

func (c *statusCommand) run(_ context.Context, a *app) error {
	cfg, err := loadConfig(c.Config)
	if err != nil {
		return err
	}
	s, err := agent.LastStatus(&machine.State{Dir: cfg.State})
	if errors.Is(err, os.ErrNotExist) {
		return exitWith(exitUnreadable, fmt.Errorf("the agent has not run yet with the state directory %s: run settle-fleet agent --once", cfg.State))
	}
	if err != nil {
		return exitWith(exitUnwritten, err)
	}
	if c.Output == "json" {
		return printJSON(a.out, s)
	}
	return writeStatus(a.out, s, cfg)
}
