package main

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/providers/posix"
)

type runCommand struct {
	Words  []string `arg:"" optional:"" name:"command" help:"The command, after --. One word is shell text, and several are a program with its arguments. A manifest may stand before the --. Default: settle.yaml."`
	Output string   `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"Output format: text or json."`
	hostFlags
	vaultFlags
	Pace operator.Pace `embed:"" group:"ssh"`
}

// Help is shown by settle run --help.
func (*runCommand) Help() string {
	return `Uses the hosts and logins of plan and apply, and sends no file. Equal output is shown once. Of the key hosts, only file and limit count.

The command starts in the ssh user's home directory, with no standard input. Its output is not redacted. Standard output and standard error are shown together, up to 16 MiB for each host, and --quiet shows only failed hosts. Ctrl-C sends TERM, and a second Ctrl-C sends KILL.

With -o json, the result of a host has exit, output and output_truncated. It is null if the command did not start.

Examples:

    settle run --limit web -- uptime
    settle run --sudo --batch 1 -- systemctl restart nginx
    settle run db.yaml -- 'df -h | grep /var'   shell text, on the hosts of another manifest
    settle run --ssh web1,web2 -o json -- id

Exits 1 when the command failed on a host, and else 75 when a host was not reached.`
}

// split separates the arguments into the optional manifest path and the shell command. It needs the raw args, because kong
// does not record which arguments came after --.
func (c *runCommand) split(args []string) (manifest, text string, err error) {
	at := slices.Index(args, "--")
	words := args[at+1:]
	before := len(c.Words) - len(words)
	switch {
	case at < 0 || before < 0 || before > 1 || strings.TrimSpace(strings.Join(words, "")) == "":
		return "", "", errors.New("write the command after --, as in settle run --limit web -- uptime; to apply a manifest, use settle apply")
	case len(words) == 1:
		text = words[0]
	default:
		text = posix.Join(words)
	}
	return strings.Join(c.Words[:before], ""), text, nil
}

// explainNoHosts returns the error for a `settle run` that found no hosts. The hosts of a manifest with a syntax error are
// not used, because its `limit` may not have been parsed.
func explainNoHosts(targets operator.Targets, manifest string) error {
	targets.AllowBroken()
	if targets.Resolve(manifest) == nil && targets.IsRemote() {
		return errors.New(manifest + " has a syntax error, which settle validate shows: correct it, or name the hosts with --ssh or --hosts")
	}
	return errors.New("settle run is for other machines: name them with --ssh, --hosts, or hosts in " + manifest)
}

func (c *runCommand) run(a *app) []exit.Ending {
	manifest, text, err := c.split(a.args)
	if err == nil {
		err = c.Remote.Resolve(manifest)
	}
	if err == nil && !c.Remote.IsRemote() {
		err = explainNoHosts(c.Remote, cmp.Or(manifest, argfiles.DefaultManifest))
	}
	if err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	if manifest != "" { // a mistyped path must not silently bypass the manifest's `limit`
		if _, err := os.Stat(manifest); err != nil {
			return a.printRefusal(exit.Refuse(exit.Unreadable, "%s: %w", manifest, argfiles.ExplainError(err, ": name a manifest, and write the command after --")))
		}
	}
	ctx, stop := a.signals.Watch(context.Background(), time.Minute)
	defer stop()
	flags := &operator.Flags{Targets: c.Remote, Pace: c.Pace}
	remote := a.newRemote(ctx, mode.Run, cmp.Or(manifest, argfiles.DefaultManifest), flags, valueFlags{vaultFlags: c.vaultFlags})
	remote.Publish = a.publishOptions(mode.Run, reportFlags{CI: "none"})
	remote.Format, remote.NoManifest, remote.Shell = c.Output, true, text
	return []exit.Ending{remote.Run(ctx)}
}
