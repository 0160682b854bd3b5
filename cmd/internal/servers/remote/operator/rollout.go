package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/rollout"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// Pace contains the flags for host order, batch size, and when to stop a rollout.
type Pace struct {
	Order       []string              `placeholder:"HOST" help:"Finish each of these groups before the next begins. Default: order in the manifest. run ignores that key, and plan waits for a group only with --batch."`
	Batch       *string               `placeholder:"N" help:"Go N hosts at a time, and stop after a batch with failures. 1,25% begins with one host. Default: for apply and undo, batch in the manifest. Without a batch size, all hosts form one batch, and at most 20 run at once. If there is an order, apply, undo and run make each group a batch."`
	MaxFailures *project.FailureLimit `placeholder:"N" help:"Go on after a batch in which at most N hosts failed, or a share of it such as 25%. Default: max_failures in the manifest, or 0. run ignores that key, and plan uses it only with --batch."`
	Unreachable *string               `placeholder:"MODE" enum:"skip,stop" help:"What to do if a host is unreachable: skip the host, or stop the rollout. Default: skip for plan, and unreachable in the manifest for apply and undo; otherwise the host counts as failed. For plan, --unreachable stop needs --batch."`
}

// Rollout contains the flags for commands that change hosts. They override the keys under the manifest's `hosts`.
type Rollout struct {
	Pace
	Before *string `placeholder:"COMMAND" help:"Run this here before the first change of each host, with its name in SETTLE_HOST. An empty COMMAND runs nothing. Default: before in the manifest."`
	After  *string `placeholder:"COMMAND" help:"Run this here when a host's run has succeeded, to end what --before has begun. An empty COMMAND runs nothing. Default: after in the manifest."`
}

// newHooks returns the `before` and `after` hooks. Flags override the manifest.
func (c *Command) newHooks(r project.Rollout) rollout.Hooks {
	choose := func(name, text string, flag *string) rollout.Hook {
		if flag != nil {
			return rollout.Hook{Name: name, Command: *flag, Pos: model.Pos{File: "--" + name}, IsOmitted: *flag == "" && text != ""}
		}
		return rollout.Hook{Name: name, Command: text, Pos: r.Places[name]}
	}
	var secrets []string
	for _, name := range r.Secrets {
		secrets = append(secrets, os.Getenv(name))
	}
	redactor, _ := secret.New(secrets)                   // the run warns about secrets too short to redact
	dir, _ := filepath.Abs(filepath.Dir(c.Payload.Path)) // on error, the hook cannot start anyway
	return rollout.Hooks{
		Before: choose("before", r.Before, c.Flags.Before), After: choose("after", r.After, c.Flags.After),
		Dir: dir, Redact: redactor.Stream, IsDetailed: slices.Contains(c.Payload.Args, "--detailed-exitcode"),
	}
}

// override returns r with the flags applied over the manifest's settings.
func (p *Pace) override(r project.Rollout) (_ project.Rollout, err error) {
	if p.Order != nil {
		r.Order = slices.DeleteFunc(slices.Clone(p.Order), func(pattern string) bool { return strings.TrimSpace(pattern) == "" })
	}
	if p.Unreachable != nil {
		r.Unreachable = *p.Unreachable
	}
	if p.Batch != nil {
		if r.Batch, err = project.ParseBatch(*p.Batch); err != nil {
			return r, fmt.Errorf("--batch %w", err)
		}
	}
	if p.MaxFailures != nil && len(r.Batch)+len(r.Order) == 0 {
		return r, errors.New("--max-failures needs --batch or --order")
	}
	r.MaxFailures = cmp.Or(p.MaxFailures, r.MaxFailures, &project.FailureLimit{})
	return r, nil
}

// selectHosts selects the hosts that match both --limit and the manifest's `limit`. Hosts from --ssh have no groups, so
// `limit` and `order` do not apply to them.
func (t *Targets) selectHosts(inv *inventory, manifest string) *exit.Refusal {
	r := &inv.rollout
	r.Limit = slices.Clone(r.Limit) // project.Head's slices are shared, and must not be modified
	r.Order = slices.Clone(r.Order)
	if t.SSH != nil {
		r.Limit, r.Order = nil, nil
	}
	for _, patterns := range [][]string{r.Limit, r.Order} {
		for i, pattern := range patterns {
			if file, ok := strings.CutPrefix(pattern, "@"); ok && !filepath.IsAbs(file) {
				patterns[i] = "@" + filepath.Join(filepath.Dir(manifest), file)
			}
		}
	}
	var err error
	if inv.selected, err = inv.Limit(t.Limit); err != nil {
		return exit.Refuse(exit.Usage, "%w: %w", errLimit, err)
	}
	if r.Limit != nil {
		if inv.own, err = inv.FindIDs(r.Limit); err != nil {
			return inv.refuseKey("limit", err)
		}
	}
	switch {
	case t.Self() != "":
		return t.selectSelf(inv)
	case t.gathers:
		inv.selectForGather()
		return nil
	case r.Limit == nil:
		return nil
	}
	inv.selected = slices.DeleteFunc(inv.selected, func(h hosts.Host) bool { return !inv.isInLimit(&h) })
	if len(inv.selected) == 0 {
		return exit.Refuse(exit.Usage, "%w: it selects no host of %s, which has limit: %s", errLimit, manifest, strings.Join(r.Limit, ","))
	}
	return nil
}

func (inv *inventory) refuseKey(key string, err error) *exit.Refusal {
	return exit.Refuse(exit.Invalid, "%s", entry.Subject{Property: "hosts." + key}.Problem(inv.rollout.Places[key], err.Error(), ""))
}

// arrange sorts the selected hosts into rollout order, and returns the batch settings.
func (p *Pace) arrange(inv *inventory) (b rollout.Batches, refused *exit.Refusal) {
	r, err := p.override(inv.rollout)
	if err != nil {
		return b, exit.Refuse(exit.Usage, "%w", err)
	}
	stages, err := inv.FindStages(r.Order)
	switch {
	case err != nil && p.Order != nil:
		return b, exit.Refuse(exit.Usage, "--order: %w", err)
	case err != nil:
		return b, inv.refuseKey("order", err)
	}
	if inv.isReversed {
		for id := range stages {
			stages[id] = -stages[id]
		}
	}
	slices.SortStableFunc(inv.selected, func(a, b hosts.Host) int { return stages[a.ID] - stages[b.ID] })
	return rollout.Batches{Stages: stages, Sizes: r.Batch, MaxFailures: *r.MaxFailures, Unreachable: r.Unreachable}, nil
}

// arrangeHosts returns the selected hosts in rollout order, and sets c's batches and hooks.
func (c *Command) arrangeHosts(ctx context.Context) (inventory, *exit.Refusal) {
	inv, refused := c.Flags.readHosts(ctx, c.Payload.Path, c.In)
	if refused != nil {
		return inv, refused
	}
	if c.Gather != nil {
		c.Gather.inventory = inv
	}
	inv.isReversed = mode.Parse(c.Payload.Args[0]) == mode.Undo && c.Flags.Order == nil
	if c.Format == "" {
		c.hooks = c.newHooks(inv.rollout)
	} else { // the manifest's rollout settings apply only to plan, apply and undo
		inv.rollout = project.Rollout{}
	}
	c.batches, refused = c.Flags.arrange(&inv)
	c.pace = c.batches
	if c.Publish.Mode == mode.Plan && c.Flags.Batch == nil { // a plan changes nothing, and should cover all hosts
		c.batches = rollout.Batches{}
	}
	if c.Publish.Mode == mode.Plan && c.Flags.Unreachable == nil {
		c.batches.Unreachable = "skip"
	}
	return inv, refused
}
