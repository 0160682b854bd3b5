package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/told"
)

// store is where releases are published: NATS or a directory.
type store interface {
	Names(ctx context.Context) ([]string, error)
	Versions(ctx context.Context, name string) ([]int64, error)
	Release(ctx context.Context, name string, version int64) (*release.Signed, error)
	Last(ctx context.Context, name string) (*release.Signed, error)
	PutRelease(ctx context.Context, r *release.Release, signed *release.Signed, packed []byte) error
}

// openStore opens the directory dir, or NATS if dir is empty, and also returns a close function. flag names the directory's
// flag in errors.
func (f *fleetFlags) openStore(dir, flag string) (store, func(), error) {
	if dir != "" {
		return source.Target(dir), func() {}, nil
	}
	if f.Context == "" {
		return nil, nil, exitWith(exitUsage, fmt.Errorf("give %s DIR, or --context for NATS", flag))
	}
	conn, err := f.connect()
	if err != nil {
		return nil, nil, err
	}
	return conn, conn.Close, nil
}

// releasesCommand lists the published releases. It does not verify signatures; agents and publish --renew do.
type releasesCommand struct {
	Name string `arg:"" optional:"" help:"The release name. Default: all."`
	fleetFlags
	From   string `placeholder:"DIR" help:"List the directory of publish --to, instead of NATS."`
	Output string `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"text or json."`
}

// listedRelease is a release with its deployment status.
type listedRelease struct {
	*release.Release
	Rollout  string `json:"rollout,omitempty"` // state of the latest rollout, if it is for this version
	Current  bool   `json:"current"`           // new machines get this version
	Machines int    `json:"machines"`          // number of machines on this version; 0 with --from
}

func (c *releasesCommand) run(ctx context.Context, a *app) error {
	from, done, err := c.openStore(c.From, "--from")
	if err != nil {
		return err
	}
	defer done()
	names := []string{c.Name}
	if c.Name == "" {
		names, err = from.Names(ctx)
	} else if err := release.CheckName("name", c.Name); err != nil {
		return exitWith(exitUsage, err)
	}
	if err != nil {
		return exitWith(exitUnreadable, err)
	}
	all, err := listReleases(ctx, a, from, names)
	if conn, overNATS := from.(*bus.Conn); overNATS && err == nil {
		err = addUse(ctx, conn, names, all)
	}
	switch {
	case err != nil:
		return err
	case len(all) == 0 && c.Name != "":
		return exitWith(exitUnreadable, fmt.Errorf("nothing was published as %s yet: settle-fleet releases lists all names", c.Name))
	case c.Output == "json":
		return printJSON(a.out, map[string][]listedRelease{"releases": all})
	}
	return a.printf("%s", releasesText(all, isTerminal(a.out), c.From == ""))
}

// listReleases returns all versions of the named releases, oldest first. It skips unparsable versions with a warning.
func listReleases(ctx context.Context, a *app, from store, names []string) ([]listedRelease, error) {
	all := []listedRelease{}
	_, overNATS := from.(*bus.Conn)
	for _, name := range names {
		versions, err := from.Versions(ctx, name)
		if err != nil {
			return nil, exitWith(exitUnreadable, err)
		}
		for i, version := range versions {
			signed, err := from.Release(ctx, name, version)
			if err != nil {
				return nil, exitWith(exitUnreadable, err)
			}
			if signed == nil {
				continue // this version was deleted
			}
			if r, err := release.Parse([]byte(signed.Text)); err != nil {
				a.log.Warn(err, "release", fmt.Sprintf("%s@%d", name, version))
			} else {
				all = append(all, listedRelease{Release: r, Current: !overNATS && i == len(versions)-1})
			}
		}
	}
	return all, nil
}

// addUse fills in each release's Rollout, Current and Machines.
func addUse(ctx context.Context, conn *bus.Conn, names []string, all []listedRelease) error {
	rollouts, err := readRollouts(ctx, conn, names)
	if err != nil {
		return err
	}
	machines, _, err := readMachineStatuses(ctx, conn)
	counts := map[string]int{}
	for i := range machines {
		for name, r := range machines[i].Releases {
			counts[r.Name(name)]++
		}
	}
	for i := range all {
		one := &all[i]
		one.Machines = counts[one.String()]
		if at := slices.IndexFunc(rollouts, func(r *release.Rollout) bool { return r.Name == one.Name }); at >= 0 {
			one.Current = rollouts[at].ReleasedToAll() == one.Version
			if rollouts[at].Version == one.Version {
				one.Rollout = rollouts[at].State
			}
		}
	}
	return err
}

func releasesText(all []listedRelease, header, counted bool) string {
	if len(all) == 0 {
		return "nothing was published yet\n"
	}
	var rows [][]string
	if header {
		rows = append(rows, []string{"RELEASE", "PUBLISHED", "BUNDLE", "STATE", "MACHINES", "NOTES"})
	}
	for _, r := range all {
		state, machines := "-", "-"
		switch {
		case r.Current && r.Expired(time.Now()):
			state = "current,expired"
		case r.Current:
			state = "current"
		case r.Rollout != "":
			state = r.Rollout
		case r.Expired(time.Now()):
			state = "expired"
		}
		if counted {
			machines = fmt.Sprint(r.Machines)
		}
		rows = append(rows, []string{r.String(), r.Created.UTC().Format(time.DateTime), r.Hex()[:12], state, machines, told.Line(r.Notes)})
	}
	return table(rows).String()
}
