package main

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/settle-cm/settle/cmd/internal/cli/cmdline"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/remote/payload"
	"github.com/settle-cm/settle/model"
)

// runRemote has the hosts of the flags do a job.
func (a *app) runRemote(j *job, f *operator.Flags, paths []string, confirm bool) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), j.Grace)
	defer stop()
	c := a.newRemote(ctx, j.Mode, defaultToSettleYAML(paths)[0], f, j.values)
	c.Confirm, c.Publish = confirm, a.publishOptionsOf(j)
	c.PlanFile, c.Plan, c.Refused = cmp.Or(j.Out, j.PlanFile), j.hostsPlan, cmp.Or(j.unreadPlan, c.Refused)
	c.Payload.Strict, c.Payload.CheckSelection = j.Strict, j.CheckSelection
	return []exit.Ending{c.Run(ctx)}
}

func (a *app) newRemote(ctx context.Context, m mode.Mode, path string, f *operator.Flags, values valueFlags) *operator.Command {
	in := a.inputs(ctx, values, append([]string{path}, f.Hosts...)...)
	in.Elsewhere = nil // the file of hosts is no manifest, but may be standard input too
	return &operator.Command{
		Flags: f, Refused: in.Refused, In: a.in, CanAsk: a.canAsk, Signals: &a.signals, Blank: func() model.Report { return newReport(m, path) },
		Payload: payload.Options{
			Path: path, Args: passFlags(a.commands(), m.String(), a.args), Inputs: in.Inputs, Identities: values.Identity, Vault: in.Vault,
			Private: append(values.files(), in.Files...),
		},
	}
}

// hostFlags are the flags for other machines of the commands that are no plan and no apply.
type hostFlags struct {
	Remote operator.Targets `embed:"" group:"ssh"`
}

// relayed is such a command.
type relayed struct {
	mode       mode.Mode
	manifest   string
	noManifest bool     // it is about all manifests, so the manifest only names the hosts
	words      []string // its arguments before the manifest
	format     string   // of its output; "" without a choice
	values     valueFlags
}

// relay runs a command on the hosts that its flags or its manifest name. It returns nil for a command for this machine.
func (a *app) relay(f hostFlags, r relayed) []exit.Ending {
	if a.guest != nil {
		return nil
	}
	if err := f.Remote.Resolve(r.manifest); err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	if !f.Remote.IsRemote() {
		return nil
	}
	return []exit.Ending{a.runRelayed(f, r, func(*operator.Command) {})}
}

// runRelayed is relay for hosts that are known. adjust sees the command before it runs.
func (a *app) runRelayed(f hostFlags, r relayed, adjust func(*operator.Command)) exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), time.Minute)
	defer stop()
	c := a.newRemote(ctx, r.mode, cmp.Or(r.manifest, argfiles.DefaultManifest), &operator.Flags{Targets: f.Remote}, r.values)
	c.Publish = a.publishOptions(r.mode, reportFlags{CI: "none"})
	c.Format, c.NoManifest, c.Payload.Words = cmp.Or(r.format, "text"), r.noManifest, r.words
	for flag, isGiven := range map[string]bool{"--output=" + r.format: r.format != "", "--verbose": a.Verbose, "--quiet": a.Quiet} {
		if isGiven {
			c.Payload.Args = append(c.Payload.Args, flag)
		}
	}
	adjust(c)
	return c.Run(ctx)
}

// ownFlags stay on this machine, with those of the groups ssh and general. The contents
// of files of values are sent in their place.
var ownFlags = []string{"output", "out", "plan", "ci", "stream", "report", "var-file", "facts-file", "identity", "vault-password-file", "vault-id", "ask-vault-pass"}

// passFlags returns the command and the flags of a command line that the hosts get: all that are
// not the operator's, so a new flag needs nothing here. Every short flag is the operator's.
func passFlags(root *kong.Node, command string, args []string) []string {
	node := cmdline.FindCommand(root, command)
	passed := []string{command}
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		word := args[i]
		if !strings.HasPrefix(word, "-") {
			continue
		}
		name, _, _ := strings.Cut(word, "=")
		if cmdline.FlagBeforeValue(node, word) != nil && i+1 < len(args) {
			i++
			word += "=" + args[i]
		}
		flag := cmdline.FindFlag(node, name)
		if flag != nil && !slices.Contains(ownFlags, flag.Name) && (flag.Group == nil || flag.Group.Key != "ssh" && flag.Group.Key != "general") {
			passed = append(passed, word)
		}
	}
	return passed
}
