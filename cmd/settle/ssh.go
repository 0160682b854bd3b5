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
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/model"
)

// runRemote runs a plan or apply over ssh on the hosts that f selects.
func (a *app) runRemote(j *job, f *operator.Flags, paths []string, confirm bool) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), j.Grace)
	defer stop()
	c := a.newRemote(ctx, j.Mode, defaultToSettleYAML(paths)[0], f, j.values)
	c.Confirm, c.Publish = confirm, a.publishOptionsOf(j)
	c.PlanFile, c.Plan, c.Refused = cmp.Or(j.Out, j.PlanFile), j.hostsPlan, cmp.Or(j.unreadPlan, c.Refused)
	c.Payload.Strict, c.Payload.CheckSelection = j.Strict, j.CheckSelection
	c.Payload.Calls = payload.CallOptions{
		AreAllowed: j.Mode == mode.Apply || j.AskHelpers, NeedConfirmation: confirm || c.Plan != nil, Selection: j.Selection,
		Controller: model.Controller{CleanEnv: j.CleanEnv, Grace: j.Grace, IsPlan: j.Mode == mode.Plan},
	}
	return []exit.Ending{c.Run(ctx)}
}

func (a *app) newRemote(ctx context.Context, m mode.Mode, path string, f *operator.Flags, values valueFlags) *operator.Command {
	in := a.inputs(ctx, values, append([]string{path}, f.Hosts...)...)
	in.Elsewhere = nil // inventory files are passed above only to detect stdin; they are not manifests
	return &operator.Command{
		Flags: f, Refused: in.Refused, In: a.in, CanAsk: a.canAsk, Signals: &a.signals, Blank: func() model.Report { return newReport(m, path) },
		Payload: payload.Options{
			Path: path, Args: passFlags(a.commands(), m.String(), a.args), Inputs: in.Inputs, Identities: values.Identity, Vault: in.Vault,
			Private: append(values.files(), in.Files...),
		},
	}
}

// hostFlags select remote hosts for commands other than plan and apply.
type hostFlags struct {
	Remote operator.Targets `embed:"" group:"ssh"`
}

// relayed describes a command, other than plan or apply, that is forwarded to remote hosts.
type relayed struct {
	mode       mode.Mode
	manifest   string
	noManifest bool     // the manifest is not uploaded; it only selects the hosts
	words      []string // positional arguments that precede the manifest
	format     string   // value of --output; "" if the command has no such flag
	values     valueFlags
}

// relay runs a command over ssh on the hosts that its flags or its manifest select. It returns nil if the command should
// run locally instead.
func (a *app) relay(f hostFlags, r relayed) []exit.Ending {
	if !a.caller.mayRelay() {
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

// runRelayed is like relay, but the hosts must already be resolved. adjust can modify the remote command before it runs.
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

// ownFlags are not forwarded to hosts, and neither are the flags in the "ssh" and "general" groups. For variable and fact
// files, the contents are sent instead.
var ownFlags = []string{"output", "out", "plan", "ci", "stream", "report", "var-file", "facts-file", "identity", "vault-password-file", "vault-id", "ask-vault-pass"}

// passFlags returns the command name and the flags in args that are forwarded to hosts. Every long flag is forwarded unless
// it is controller-only (see ownFlags), so a new flag needs no change here. Short flags are never forwarded.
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
