package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/settle-cm/settle/cmd/internal/bundle"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/packing"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/replace"
)

// packFlags belong to the commands that pack a directory.
type packFlags struct {
	AllowRelative bool `help:"Accept paths that are relative to the manifest, and commands without cwd."`
}

// packCommand shows what publish would pack. Two builds of one commit have the same
// digest, so a pipeline can compare them.
type packCommand struct {
	Dir    string `arg:"" help:"The directory, with settle.yaml at its top."`
	Output string `short:"o" placeholder:"FILE" help:"Where to write the bundle. Default: nowhere, only the digest is printed."`
	packFlags
}

func (c *packCommand) run(ctx context.Context, a *app) error {
	packed, info, err := pack(ctx, a, c.Dir, c.packFlags)
	if err != nil {
		return err
	}
	if c.Output != "" {
		if err := replace.File(c.Output, packed, 0o644); err != nil {
			return exitWith(exitUnwritten, fmt.Errorf("write bundle: %w", err))
		}
	}
	return a.printf("sha256:%s\n", info.Digest)
}

// pack checks a directory with the values of every host before it packs it. A mistake in
// one host's file would else be found on that host, after the release was signed.
func pack(ctx context.Context, a *app, dir string, flags packFlags) ([]byte, bundle.Info, error) {
	if err := packing.Check(ctx, a.settle(), dir, flags.AllowRelative); err != nil {
		return nil, bundle.Info{}, exitWith(exitInvalid, err)
	}
	var packed bytes.Buffer
	info, err := bundle.Pack(dir, &packed, bundle.DefaultLimits)
	return packed.Bytes(), info, exitWith(exitInvalid, err)
}

// publishCommand makes a release. It opens nothing: who may sign releases and who may open
// them can be two parties.
type publishCommand struct {
	Dir         string `arg:"" optional:"" help:"The directory, with settle.yaml at its top."`
	Name        string `required:"" help:"The name of the release."`
	To          string `placeholder:"DIR" help:"Publish into this directory, for a web server or a shared file system, instead of to NATS."`
	Version     int64  `placeholder:"N" help:"The version, a number that only grows. Default: one more than the last."`
	Expires     string `default:"90d" placeholder:"TIME" help:"How long machines accept the release. Default: 90d."`
	MayRevertTo int64  `placeholder:"N" help:"Machines may go back to this version when a rollout is reverted."`
	NeedsSettle string `placeholder:"VERSION" help:"The oldest settle that can apply it, such as >=0.3."`
	Notes       string `placeholder:"TEXT" help:"A description of the release, such as a commit."`
	Renew       bool   `help:"Publish the bundle of the last release again, with a new version and expiry."`
	fleetFlags
	signFlags
	packFlags
}

// target is where releases are published.
type target interface {
	Last(ctx context.Context, name string) (*release.Signed, error)
	PutRelease(ctx context.Context, r *release.Release, signed *release.Signed, packed []byte) error
}

// target returns the place that --to or --context names, and a function that closes it.
func (c *publishCommand) target() (target, func(), error) {
	if c.To != "" {
		return source.Target(c.To), func() {}, nil
	}
	if c.Context == "" {
		return nil, nil, exitWith(exitUsage, errors.New("publish: give --to DIR, or --context for NATS"))
	}
	conn, err := c.connect()
	if err != nil {
		return nil, nil, err
	}
	return conn, conn.Close, nil
}

// Validate refuses flags that contradict each other. kong calls it.
func (c *publishCommand) Validate() error {
	if c.Renew == (c.Dir != "") {
		return errors.New("give a directory, or --renew without one")
	}
	return errors.Join(c.fleetFlags.Validate(), release.CheckName("--name", c.Name), release.CheckMinimum(c.NeedsSettle))
}

// run signs before it uploads anything, so that a missing key leaves no bundle behind.
func (c *publishCommand) run(ctx context.Context, a *app) error {
	target, done, err := c.target()
	if err != nil {
		return err
	}
	defer done()
	stored, err := target.Last(ctx, c.Name)
	if err != nil {
		return exitWith(exitUnreadable, err)
	}
	last, err := c.parseLast(ctx, stored)
	if err != nil {
		return err
	}
	r, packed, err := c.release(ctx, a, last)
	if err != nil {
		return err
	}
	signed, err := c.sign(ctx, release.Namespace, r.Encode())
	if err != nil {
		return err
	}
	if c.Signers == "" {
		warnUnchecked(a)
	}
	if err := target.PutRelease(ctx, r, signed, packed); err != nil {
		return exitWith(exitUnwritten, err)
	}
	return a.printf("published %s of fleet %s, %s, until %s\n", r, r.Fleet, r.Digest, r.Expires.Format(time.RFC3339))
}

// parseLast returns the last release, nil for none. --renew signs its digest again, so it
// has to be a verified release of this fleet and name.
func (c *publishCommand) parseLast(ctx context.Context, stored *release.Signed) (*release.Release, error) {
	if stored == nil {
		return nil, nil
	}
	last, err := release.Parse([]byte(stored.Text))
	if err != nil || !c.Renew {
		return last, exitWith(exitUnreadable, err)
	}
	if last.Fleet != c.Fleet || last.Name != c.Name {
		return nil, exitWith(exitInvalid, fmt.Errorf("--renew: the last release is %s of fleet %s: publish the directory again", last, last.Fleet))
	}
	return last, c.verifyStored(ctx, last.String(), release.Namespace, stored)
}

// release returns the new release and its bundle; no bundle with --renew.
func (c *publishCommand) release(ctx context.Context, a *app, last *release.Release) (*release.Release, []byte, error) {
	lifetime, err := model.ParseDuration(c.Expires)
	if err != nil || lifetime <= 0 {
		return nil, nil, exitWith(exitUsage, fmt.Errorf("--expires %q is not a time such as 90d", c.Expires))
	}
	now := time.Now().UTC().Truncate(time.Second)
	r := &release.Release{
		Schema: release.Schema, Fleet: c.Fleet, Name: c.Name, Version: c.Version, MayRevertTo: c.MayRevertTo,
		Created: now, Expires: now.Add(lifetime), Notes: c.Notes, Settle: c.NeedsSettle,
	}
	var lastVersion int64
	if last != nil {
		lastVersion = last.Version
	}
	if r.Version == 0 {
		r.Version = lastVersion + 1
	}
	switch {
	case r.Version < 1 || r.Version > release.MaxVersion:
		return nil, nil, exitWith(exitUsage, fmt.Errorf("version %d: use 1 to %d", r.Version, release.MaxVersion))
	case r.Version <= lastVersion:
		return nil, nil, exitWith(exitUsage, fmt.Errorf("--version %d: the last release is %s; versions only grow", r.Version, last))
	case r.MayRevertTo < 0 || r.MayRevertTo >= r.Version:
		return nil, nil, exitWith(exitUsage, fmt.Errorf("--may-revert-to %d is not older than %d", r.MayRevertTo, r.Version))
	}
	if c.Renew {
		if last == nil {
			return nil, nil, exitWith(exitUnreadable, fmt.Errorf("--renew: nothing was published as %s yet", c.Name))
		}
		r.Digest, r.Size = last.Digest, last.Size
		return r, nil, nil
	}
	for _, key := range c.Sign {
		if err := packing.CheckKey(c.Dir, key); err != nil {
			return nil, nil, exitWith(exitInvalid, err)
		}
	}
	packed, info, err := pack(ctx, a, c.Dir, c.packFlags)
	r.Digest, r.Size = "sha256:"+info.Digest, info.Size
	return r, packed, err
}
