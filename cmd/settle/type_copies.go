package main

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/cli/complete"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/servers/origins"
	"github.com/settle-cm/settle/manifests/catalogue"
)

// offerCatalogue completes the arguments of `settle type add`.
func offerCatalogue(cl *complete.CommandLine, text string) complete.Answer {
	if strings.HasPrefix(text, ".") || strings.HasPrefix(text, "/") {
		return offerKind(complete.KindDirectories)(cl, text)
	}
	return complete.OfferWords(catalogue.ListNames()...)
}

// offerCopied completes the arguments of `settle type update`.
func offerCopied(*complete.CommandLine, string) complete.Answer {
	p, err := origins.Open(context.Background(), "", version)
	if err != nil { // an error message would garble the command line being typed
		return complete.OfferWords()
	}
	return complete.OfferWords(p.ListCopied()...)
}

// copiesFlag selects the project for `settle type add`, `update` and `list`.
type copiesFlag struct {
	Manifest string `placeholder:"FILE" help:"Use types/ beside this manifest. Default: in this directory."`
}

// withProject opens the project and calls work. If either fails, it prints the error and returns the command's exit status.
func (f copiesFlag) withProject(a *app, work func(context.Context, *origins.Project) error) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), time.Second)
	defer stop()
	p, err := origins.Open(ctx, f.Manifest, version)
	if err == nil {
		err = work(ctx, p)
	}
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return []exit.Ending{{Cause: context.Cause(ctx)}}
	}
	refused, isRefusal := errors.AsType[*exit.Refusal](err)
	if !isRefusal {
		refused = &exit.Refusal{Code: exit.Failed, Err: err}
	}
	return a.printRefusal(refused.See("roles"))
}

type typeAddCommand struct {
	copiesFlag
	Operands []string `arg:"" optional:"" name:"url-or-name" help:"Roles of the catalogue, or a git repository and types in it. Default: list the catalogue."`
	Ref      string   `placeholder:"NAME" help:"Take this tag, branch or commit of the repository. Default: its default branch."`
}

// Help is shown by settle type add --help.
func (*typeAddCommand) Help() string {
	return `Copies each role into types/, together with the types of the same source that it uses, and records their origins in types/origins.lock. A repository without names gives all of its types. Nothing of a role is run. Exits 73 when a folder exists already, and then writes nothing. Exits 66 when the fetch fails.

Examples:

    settle type add                   list the catalogue
    settle type add baseline backup   copy two roles from it
    settle type add https://git.example.org/roles.git motd --ref v1`
}

func (c *typeAddCommand) run(a *app) []exit.Ending {
	if len(c.Operands) == 0 {
		if c.Ref != "" {
			return a.printRefusal(exit.Refuse(exit.Usage, "--ref needs a repository: write settle type add URL --ref NAME"))
		}
		a.print(origins.FormatCatalogue())
		return nil
	}
	return c.withProject(a, func(ctx context.Context, p *origins.Project) error {
		changes, err := p.Add(ctx, c.Operands, c.Ref)
		if err != nil {
			return err
		}
		for _, line := range append(origins.DescribeChanges(changes), origins.ListDeclarations(changes)...) {
			a.say(line)
		}
		return nil
	})
}

type typeUpdateCommand struct {
	copiesFlag
	Names []string `arg:"" optional:"" name:"added-type" help:"Types that settle type add has copied. Default: all of them."`
	Ref   string   `placeholder:"NAME" help:"Move to this tag, branch or commit. Default: the recorded ref."`
	Merge bool     `xor:"edits" help:"Keep the edits of a folder, and merge the changes of its source into it."`
	Force bool     `xor:"edits" help:"Also replace an edited folder, if its edits are committed to git."`
}

// Help is shown by settle type update --help.
func (*typeUpdateCommand) Help() string {
	return `Replaces each folder by what its source has now, and says which properties have changed. Review the result with git diff and settle plan. Exits 73 when a folder has been edited, and then writes nothing. With --merge it writes the merged folders, and exits 73 if one has a conflict. Exits 69 if a newer settle has copied a role.

The types that a role uses are updated with it, unless you have written them yourself, taken them from another ref or, without --merge, edited them. A role of the catalogue is never downgraded. Files that git ignores are kept. If the command is killed, run it again.

The base of a merge is the recorded commit, or the catalogue of the recorded release. Merging needs git, but the project need not be in git.

Examples:

    settle type update
    settle type update --merge
    settle type update motd --ref v2`
}

func (c *typeUpdateCommand) run(a *app) []exit.Ending {
	return c.withProject(a, func(ctx context.Context, p *origins.Project) error {
		changes, err := p.Update(ctx, origins.UpdateOptions{Names: c.Names, Ref: c.Ref, Force: c.Force, Merge: c.Merge})
		for _, line := range origins.DescribeChanges(changes) {
			a.say(line)
		}
		return cmp.Or(err, origins.RefuseConflicts(changes))
	})
}

type typeListCommand struct {
	copiesFlag
	Output string `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"Output format: text or json."`
}

// Help is shown by settle type list --help.
func (*typeListCommand) Help() string {
	return `The state of a copied type is unedited, edited or missing. Line endings, the umask and files that git ignores do not count as edits. A type without an origin has the state own. The list says which roles are newer in the catalogue of this settle. The command does not use the network.

Example:

    settle type list -o json`
}

func (c *typeListCommand) run(a *app) []exit.Ending {
	return c.withProject(a, func(ctx context.Context, p *origins.Project) error {
		rows, err := p.List(ctx)
		switch {
		case err != nil:
		case c.Output == "json":
			a.print(render.Document(struct {
				Types []origins.Row `json:"types"`
			}{rows}))
		default:
			a.print(origins.FormatRows(rows))
		}
		return err
	})
}
