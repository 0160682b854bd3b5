package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/facts"
)

// Guest is a command that runs here for an operator on another machine.
type Guest struct {
	*wire.Request
	Wait    time.Duration // for other runs that use the site
	Applies bool          // the command is an apply, and has no plan to show first

	link      *Link
	signals   context.Context // the first signal ends it
	site      *Site
	login     *Login
	boot      string // the id of this boot
	mark      string // as in wire.Machine
	newName   string // of the site, while the host has to learn that it keeps its directory under a former name
	inventory *manifests.Inventory
	inputs    manifests.Inputs
	keys      *encrypted.Keys
	opened    map[string]wire.Clear // by the digest of the encrypted file
	refused   *exit.Refusal         // why the site is not in place

	masking sync.Mutex
	masks   []string // that commands have masked so far
}

// Accept waits for the request of the operator. The working directory is the one that settle has
// on this host. There is no guest for a login that only asks after an earlier run.
func Accept(ctx context.Context, link *Link, gather func() (map[string]any, error), boot string) (*Guest, error) {
	order, err := link.Receive()
	for err == nil && order.Describe {
		found, _ := gather()           // the run reports the error, if it needs them
		text, _ := json.Marshal(found) // they are strings, numbers, lists and maps
		machine := &wire.Machine{Facts: text, Ansible: map[string]wire.AnsibleFact{}, Environ: os.Environ(), Boot: boot, Mark: readMark(boot)}
		machine.Names = readNames(order.State)
		for _, name := range order.Ansible {
			machine.Ansible[name] = wire.NewAnsibleFact(facts.ForAnsible(ctx, name))
		}
		order, err = link.Ask(wire.Message{Machine: machine})
	}
	if order.Rejoin != nil {
		return nil, rejoin(link, *order.Rejoin)
	}
	if order.Request == nil {
		return nil, errors.Join(errors.New("your machine sent no request"), err)
	}
	g := &Guest{Request: order.Request, link: link, boot: boot, mark: readMark(boot), signals: ctx, keys: encrypted.NewKeys(encrypted.Options{}), opened: map[string]wire.Clear{}}
	for _, pair := range g.Environ {
		name, text, _ := strings.Cut(pair, "=")
		_ = os.Setenv(name, text) // it was in an environment before
	}
	g.inventory = g.Inventory.Open(g.ask)
	home, err := os.Getwd()
	g.login = &Login{link: link, home: home, watched: wire.Watched{Boot: boot, Beat: g.Beat}, rejoined: make(chan struct{}, 1)}
	if err != nil {
		return g, err
	}
	linkMissingProgram(home)
	if g.Site.Name != "" {
		g.followRename(home)
		g.site, err = OpenSite(home, g.Site, link)
	}
	return g, err
}

// Enter puts the manifest's directory in place.
func (g *Guest) Enter(in manifests.Inputs) *exit.Refusal {
	if g.site == nil {
		return nil
	}
	g.inputs, g.site.FindUses = in, g.findUses
	g.enter()
	return g.Supply(&in)
}

// RefuseInside refuses managed paths in the manifest's directory, given the places of the run's load. The
// operator has checked only those that are the same on every host.
func (g *Guest) RefuseInside(places []entry.Place) (model.Problems, *exit.Refusal) {
	if g.AllowRelative || !site.MayBeInside(places, g.site.Root) {
		return nil, nil
	}
	g.AllowRelative = true // the apply after a plan does not ask again
	var problems model.Problems
	src, _, err := g.ReadManifest(g.signals, g.Site.Manifest)
	if err == nil {
		problems, err = site.ExplainInside(g.signals, g.withInputs(src), g.site.Root)
	}
	switch {
	case err != nil:
		return nil, exit.Refuse(exit.Invalid, "load %s: %w", g.Site.Manifest, err)
	case len(problems) > 0:
		return problems, exit.Refuse(exit.Invalid, "%s: %s", g.Site.Manifest, model.CountNoun(len(problems), "problem"))
	}
	return nil, nil
}

// withInputs gives a source the values of the operator.
func (g *Guest) withInputs(src manifests.Source) manifests.Source {
	in := g.inputs
	in.Include, in.Follow, in.List, in.Peek = src.Include, src.Follow, src.List, src.Peek
	src.Inputs = in
	return src
}

func (g *Guest) enter() {
	err := g.site.Enter(g.signals, g.Applies, g.Wait)
	g.link.Rename(g.site.Root, g.site.Dir)
	if err == nil && g.Applies {
		err = g.saveRename()
	}
	switch {
	case errors.Is(err, ErrBusy):
		g.refused = exit.Refuse(exit.Later, "%w: try again later", err)
	case err != nil:
		g.refused = exit.Refuse(exit.Failed, "%w", err)
	}
}

// Supply gives a load the operator's files of values, and a way to open encrypted files. It returns
// why there must be no load, or nil. Call it while signals are watched, so that none is lost.
func (g *Guest) Supply(in *manifests.Inputs) *exit.Refusal {
	in.VarFiles, in.FactFiles, in.Decrypt = g.VarFiles, g.FactFiles, g.decrypt
	in.Inventory = func() *manifests.Inventory { return g.inventory }
	in.AnsibleManaged = func(string) outside.Managed { return g.Inventory.Managed }
	if g.signals.Err() != nil {
		return exit.Refuse(exit.Failed, "not started: %w", context.Cause(g.signals))
	}
	return g.refused
}

// ask asks the operator about the inventory. Without an answer the load fails, and does not go on with empty groups.
func (g *Guest) ask(q wire.Question) wire.Answer {
	if order, _ := g.link.Ask(wire.Message{Question: &q}); order.Answer != nil {
		return *order.Answer
	}
	return wire.Answer{}
}

// Print sends the output of a command other than plan and apply.
func (g *Guest) Print(out, err string) {
	g.link.Send(wire.Message{Output: &wire.Output{Err: err}})
	var part strings.Builder
	for line := range strings.Lines(out) {
		if part.WriteString(line); part.Len() > 1<<20 { // the operator accepts no long lines
			g.link.Send(wire.Message{Output: &wire.Output{Out: part.String()}})
			part.Reset()
		}
	}
	g.link.Send(wire.Message{Output: &wire.Output{Out: part.String()}})
}

// decrypt opens a file with a key of this machine, and else has the operator open it.
func (g *Guest) decrypt(_ string, data []byte) ([]byte, error) {
	text, own := g.keys.Decrypt(data)
	isVault := vault.Is(data) // no host has the password
	if !isVault && !errors.Is(own, encrypted.ErrNoKey) {
		return text, own
	}
	digest := site.Digest(data)
	opened, isAsked := g.opened[digest]
	if !isAsked {
		opened.Error = ErrClosed.Error()
		if answer, _ := g.link.Ask(wire.Message{Decrypt: digest}); answer.Clear != nil {
			opened = *answer.Clear
		}
		g.opened[digest] = opened
		maps.Copy(g.opened, opened.Others)
	}
	if opened.Error != "" && isVault {
		return nil, &vault.Locked{Err: errors.New(opened.Error)}
	}
	if opened.Error != "" {
		return nil, fmt.Errorf("on the host: %w; on your machine: %s", own, opened.Error)
	}
	return opened.Text, nil
}

// Confirm sends a plan, and reports whether the operator wants it applied. Other runs may use
// the site while a person reads.
func (g *Guest) Confirm(plan *model.Report) bool {
	g.site.Leave()
	g.link.SendReport(*plan, true)
	answer, _ := g.link.Receive() // the end of the connection is no
	if answer.Confirm {
		g.Applies = mode.Parse(g.Args[0]) == mode.Apply // an undo leaves the site as the run had it
		g.enter()
	}
	return answer.Confirm
}

// SendPlan sends a plan for the operator to save.
func (g *Guest) SendPlan(plan *wire.Plan) { g.link.Send(wire.Message{Plan: plan}) }

// Finish sends the report. It frees the site first, because the connection may hang.
func (g *Guest) Finish(report *model.Report) {
	var kept []string
	if g.site != nil {
		g.site.Leave()
		kept = g.site.Kept
	}
	if len(kept) > 0 {
		report.Warnings = append(report.Warnings, model.Problem{Pos: model.Pos{File: g.Site.Manifest}, Note: true, Advice: model.Advice{
			Message: "files that the host had in the manifest's directory were in the way of the project, and are now " + model.ListPaths(kept),
		}})
	}
	g.repeatMasks()
	if g.login.finish(report, g.signals.Err() != nil) {
		g.link.SendReport(*report, false)
		g.awaitRelease(report)
	}
}

// OperatorJob returns the CI job in which the operator runs, or the zero Job.
func (g *Guest) OperatorJob() checkout.Job { return checkout.Job(g.Job) }

// Origin returns a digest of the directory from which the operator has sent the files.
func (g *Guest) Origin() string { return g.Site.Origin }

// Visitor returns the name of this host in the inventory, and the operator's checkout.
func (g *Guest) Visitor() (string, model.Checkout) { return g.Inventory.Name, g.Checkout }

// HasCommit asks the operator whether the checkout has a commit. Without an answer it has not.
func (g *Guest) HasCommit(commit string) model.Certainty {
	return g.ask(wire.Question{Commit: commit}).HasCommit
}

// FindEdit asks the operator for a file of the checkout that differs from its commit.
func (g *Guest) FindEdit() string { return g.ask(wire.Question{Edit: true}).EditedFile }
