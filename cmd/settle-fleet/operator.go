package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/user"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/signature"
)

// fleetFlags belong to the commands of an operator.
type fleetFlags struct {
	Fleet   string `required:"" env:"SETTLE_FLEET" help:"The fleet."`
	Context string `placeholder:"FILE" env:"SETTLE_FLEET_CONTEXT" help:"The NATS context to connect with: a file, or a name that the nats command knows."`
}

// Validate refuses what cannot be a fleet. kong calls it.
func (f *fleetFlags) Validate() error { return release.CheckName("--fleet", f.Fleet) }

// connect connects as an operator. There is no default server: a command that changes a
// fleet must not reach the wrong one because a variable is missing.
func (f *fleetFlags) connect() (*bus.Conn, error) {
	if f.Context == "" {
		return nil, exitWith(exitUsage, errors.New("--context: name the NATS context to connect with, or set SETTLE_FLEET_CONTEXT"))
	}
	c, err := bus.LoadContext(f.Context)
	if err != nil {
		return nil, exitWith(exitUnreadable, err)
	}
	conn, err := bus.Connect(c, f.Fleet, bus.Options{Name: "settle-fleet"})
	return conn, exitWith(exitUnreadable, err)
}

// initCommand makes what JetStream has to keep for a fleet. Machines have no right to do
// it.
type initCommand struct {
	fleetFlags
	Replicas int `placeholder:"N" help:"How many servers of a NATS cluster keep a copy. Default: as before; for a new fleet 3 on a cluster, else 1."`
}

// runOver may be repeated: it creates missing streams, and changes only the settings of its flags.
func (c *initCommand) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	if c.Replicas < 0 || c.Replicas > 5 {
		return exitWith(exitUsage, fmt.Errorf("--replicas %d: use 1 to 5", c.Replicas))
	}
	copies, err := conn.Init(ctx, c.Replicas)
	if err != nil {
		return exitWith(exitUnwritten, err)
	}
	kept := ""
	if copies > 1 {
		kept = fmt.Sprintf("%d servers keep a copy\n", copies)
	} else if conn.Clustered() && c.Replicas == 0 {
		kept = "one server keeps the only copy: on a cluster, use --replicas 3\n"
	}
	return a.printf(`fleet %s is ready
%swith "jetstream { sync_interval: always }" a server from 2.10 on keeps every acknowledged report through a power loss
`, c.Fleet, kept)
}

// parseRelease reads NAME@VERSION.
func parseRelease(text string) (name string, version int64, err error) {
	if n, _ := fmt.Sscanf(afterAt(text), "%d", &version); n == 1 && version > 0 {
		name = text[:len(text)-len(afterAt(text))-1]
	}
	if release.CheckName("name", name) != nil || fmt.Sprintf("%s@%d", name, version) != text {
		return "", 0, fmt.Errorf("%q is not NAME@VERSION such as web@17", text)
	}
	return name, version, nil
}

// afterAt returns the text behind the last @, "" without one.
func afterAt(text string) string {
	for i := len(text) - 1; i >= 0; i-- {
		if text[i] == '@' {
			return text[i+1:]
		}
	}
	return ""
}

// readRollout returns the rollout of a name and its revision, nil for none. Its
// signature is the machines' to check.
func readRollout(ctx context.Context, conn *bus.Conn, name string) (*release.Rollout, uint64, error) {
	signed, revision, err := conn.Rollout(ctx, name)
	if err != nil {
		return nil, 0, exitWith(exitUnreadable, err)
	}
	if signed == nil {
		return nil, 0, nil
	}
	r, err := release.ParseRollout([]byte(signed.Text))
	return r, revision, exitWith(exitInvalid, err)
}

// readRollouts returns the rollouts of those names that have one.
func readRollouts(ctx context.Context, conn *bus.Conn, names []string) (all []*release.Rollout, err error) {
	for _, name := range names {
		if release.CheckName("name", name) != nil {
			continue // it comes from a status
		}
		r, _, err := readRollout(ctx, conn, name)
		if err != nil {
			return nil, err
		}
		if r != nil {
			all = append(all, r)
		}
	}
	return all, nil
}

// readTrustedRollout is readRollout for a command that signs the rollout again. It also
// returns the revision with errUntrusted.
func (f *signFlags) readTrustedRollout(ctx context.Context, conn *bus.Conn, name string) (*release.Rollout, uint64, error) {
	stored, revision, err := conn.Rollout(ctx, name)
	if err != nil || stored == nil {
		return nil, 0, exitWith(exitUnreadable, err)
	}
	if err := f.verifyStored(ctx, "the rollout of "+name, release.RolloutNamespace, stored); err != nil {
		return nil, revision, err
	}
	r, err := release.ParseRollout([]byte(stored.Text))
	if err == nil && (r.Fleet != conn.Fleet || r.Name != name) {
		err = fmt.Errorf("verify the rollout of %s: %w: it is for %s of fleet %s", name, errUntrusted, r.Name, r.Fleet)
	}
	return r, revision, exitWith(exitInvalid, err)
}

// readPredecessor returns the rollout that a new one follows. One that machines with the file of
// --signers refuse counts as none, so that an operator can replace it.
func (f *signFlags) readPredecessor(ctx context.Context, a *app, conn *bus.Conn, name string) (*release.Rollout, uint64, error) {
	if f.Signers == "" { // only a version number is taken over, and the command warns that nothing was checked
		return readRollout(ctx, conn, name)
	}
	last, revision, err := f.readTrustedRollout(ctx, conn, name)
	if errors.Is(err, errUntrusted) {
		a.log.Warn("the last rollout is ignored", "err", err)
		return nil, revision, nil
	}
	return last, revision, err
}

// controller says who drives a rollout.
func controller() string {
	who := "someone"
	if me, err := user.Current(); err == nil {
		who = me.Username
	}
	host, _ := os.Hostname() // a machine without a name has an empty one
	return fmt.Sprintf("%s@%s since %s", who, host, time.Now().UTC().Format("2006-01-02 15:04"))
}

// putBehind gives a rollout its place behind the last one of the name, which may be nil. It refuses
// an older version than all machines may have: they would refuse it too.
func putBehind(next, last *release.Rollout) error {
	switch {
	case last == nil:
		next.N = numberAfter(0)
		return nil
	case last.State == release.Running || last.State == release.Paused:
		return exitWith(exitLater, fmt.Errorf("%s@%d is being rolled out by %s: resume or abort that first", last.Name, last.Version, last.By))
	case next.Version < last.ReleasedToAll():
		return exitWith(exitUsage, fmt.Errorf("%s@%d is older than %s@%d, which was released to all machines: to go back, use settle-fleet publish --renew %[1]s@%[2]d", next.Name, next.Version, last.Name, last.ReleasedToAll()))
	}
	next.N, next.Before = numberAfter(last.N), last.ReleasedToAll()
	return nil
}

// numberAfter returns the n of a rollout that an operator writes. Machines refuse an n that is not
// above all that they have seen, and a server that lost its store no longer knows these. The clock
// has passed them. Statuses are not asked: they are not signed, and may be lost too.
func numberAfter(last int64) int64 { return max(last+1, time.Now().UnixMilli()) }

// publishedRelease returns a release, which has to be there. It refuses one that machines would
// refuse, by its expiry and by the allowed_signers file, if one is given.
func publishedRelease(ctx context.Context, a *app, conn *bus.Conn, signersFile, name string, version int64) (*release.Release, error) {
	signed, err := conn.Release(ctx, name, version)
	if err == nil && signed == nil {
		err = fmt.Errorf("%s@%d was not published in fleet %s", name, version, conn.Fleet)
	}
	if err != nil {
		return nil, exitWith(exitUnreadable, err)
	}
	var signers *signature.Signers
	if signersFile == "" {
		warnUnchecked(a)
	} else if signers, err = readSigners(signersFile); err != nil {
		return nil, err
	}
	r, _, err := verifyRelease(signed, signers, conn.Fleet)
	return r, exitWith(exitInvalid, err)
}
