package main

import (
	"errors"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/providers/journal"
)

// Validate refuses flags that contradict each other. kong calls it.
func (c *pauseCommand) Validate() error {
	if c.For != nil && *c.For == 0 {
		return errors.New("--for 0 is no time at all: leave --for out to pause until settle resume")
	}
	return checkOneOrAll(c.Manifest, c.All)
}

// Validate refuses flags that contradict each other. kong calls it.
func (c *resumeCommand) Validate() error { return checkOneOrAll(c.Manifest, c.All) }

func checkOneOrAll(manifest string, all bool) error {
	if all && manifest != "" {
		return errors.New("--all and a manifest exclude each other: give one of them")
	}
	return nil
}

type pauseCommand struct {
	manifestArg
	All    bool   `help:"Pause every manifest of this state directory."`
	Reason string `placeholder:"TEXT" help:"The reason, shown by every apply that is refused."`
	For    *span  `placeholder:"TIME" help:"How long to pause, such as 2h or 1d. Default: until settle resume."`
	valueFlags
	lockFlags
	hostFlags
}

// Help is shown by settle pause --help.
func (*pauseCommand) Help() string {
	return `While a manifest is paused, apply exits 75 and prints the user who paused it, the reason and the end of the pause. Owed refreshes are kept. A pause also silences the role monitor, by default for four hours at most.

Examples:

    settle pause --reason "database is being moved" --for 2h site.yaml
    settle pause --all`
}

func (c *pauseCommand) run(a *app) []exit.Ending {
	if endings := a.relay(c.hostFlags, relayed{mode: mode.Pause, manifest: c.Manifest, values: c.valueFlags, noManifest: c.All}); endings != nil {
		return endings
	}
	me := state.DescribeProcess("", time.Now().UTC().Truncate(time.Second), nil)
	pause := journal.Pause{By: me.User, Admin: me.Admin, Reason: c.Reason, Since: me.Since, All: c.All}
	if c.For != nil {
		pause.Until = pause.Since.Add(time.Duration(*c.For))
	}
	if c.All {
		return a.changeDirectory(c.StateDir, func(s journal.Store) error {
			err := s.PauseAll(pause)
			if err == nil {
				a.printPaused(pause, s.ReadAllQuestions()...)
			}
			return err
		})
	}
	o := a.openState(stateQuery{mode: mode.Pause, path: c.Manifest, needs: project.NeedsName, format: "text", dir: c.StateDir}, c.valueFlags)
	if o.end.Refused != nil {
		return []exit.Ending{o.end}
	}
	return a.change(o, c.LockTimeout, func(j *journal.Journal) error {
		err := j.Pause(pause)
		if err == nil {
			a.printPaused(pause, o.Store.ReadQuestions())
		}
		return err
	})
}

// printPaused takes the stored questions of the manifests that are paused.
func (a *app) printPaused(pause journal.Pause, questions ...[]byte) {
	a.say(pause.Error())
	hasMonitor := func(text []byte) bool { return health.DecodeQuestions(text).HasMonitor() }
	if slices.ContainsFunc(questions, hasMonitor) {
		a.say("the pause also silences the monitor; settle help monitoring says for how long")
	}
}

type resumeCommand struct {
	manifestArg
	All bool `help:"End the pause that settle pause --all started."`
	valueFlags
	lockFlags
	hostFlags
}

// Help is shown by settle resume --help.
func (*resumeCommand) Help() string {
	return `Examples:

    settle resume site.yaml
    settle resume --all`
}

func (c *resumeCommand) run(a *app) []exit.Ending {
	if endings := a.relay(c.hostFlags, relayed{mode: mode.Resume, manifest: c.Manifest, values: c.valueFlags, noManifest: c.All}); endings != nil {
		return endings
	}
	if c.All {
		return a.changeDirectory(c.StateDir, func(s journal.Store) error {
			was, err := s.ResumeAll()
			return a.printResumed(was, err)
		})
	}
	o := a.openState(stateQuery{mode: mode.Resume, path: c.Manifest, needs: project.NeedsName, format: "text", dir: c.StateDir}, c.valueFlags)
	if o.end.Refused != nil {
		return []exit.Ending{o.end}
	}
	return a.change(o, c.LockTimeout, func(j *journal.Journal) error {
		was, err := j.Resume()
		if err = a.printResumed(was, err); err != nil {
			return err
		}
		// settle pause --all is a pause of its own, and may still be in force
		left, err := o.Store.Paused(time.Now())
		if left != nil {
			a.say("but every manifest is " + left.Error())
		}
		return err
	})
}

func (a *app) printResumed(was bool, err error) error {
	switch {
	case err != nil:
		return err
	case was:
		a.say("resumed")
	default:
		a.say("it was not paused")
	}
	return nil
}

// changeDirectory calls do with the whole state directory.
func (a *app) changeDirectory(dir string, do func(journal.Store) error) []exit.Ending {
	store, err := state.Locate(dir, "")
	if err == nil {
		err = do(store)
	}
	if err == nil {
		return nil
	}
	return a.printRefusal(state.Refuse(err))
}
