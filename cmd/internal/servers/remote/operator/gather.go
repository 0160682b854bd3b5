package operator

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/declaredfacts"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/factsfile"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/rollout"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
)

// Only a host can determine which facts of other hosts its manifest reads, and that may depend on their values. So `settle
// gather` works in rounds. Each host sends its own facts, and a list of the facts that it reads. A host is queried again if
// a value that it reads has changed, or if another of its facts is needed. If nothing changed, there is one round.

// maxRounds limits how often new fact values may lead to gathering further facts.
const maxRounds = 10

// Gather contains the flags of `settle gather`.
type Gather struct {
	Check bool // do not write the facts file

	inventory inventory
}

// gathering is the state of one `settle gather` run.
type gathering struct {
	*Command
	*factsfile.Survey
	load    *payload.Payload
	base    *rollout.Run
	replies map[string]*reply // latest reply of each queried host, by id
}

type reply struct {
	declaredfacts.Gathering
	outcome runinfo.HostRun
	said    string // the host's standard error
	isStale bool   // the host loaded its manifest with facts that have since changed
}

func (r *reply) hasLoaded() bool { return r != nil && r.Offers != nil && r.outcome.ExitCode == exit.OK }

func (r *reply) hasAllReads() bool { return r.hasLoaded() && !r.IsIncomplete }

// gather collects the facts that hosts read from each other, and writes the facts file.
func (c *Command) gather(ctx context.Context, base *rollout.Run, load *payload.Payload) exit.Ending {
	file, report := load.Facts(), c.Blank()
	switch report.Problems = file.Problems; {
	case file.Path == "":
		return c.refuseAll(exit.Ending{Report: &report, Refused: exit.Refuse(exit.Usage, "the file of facts is named after the file of hosts, so that cannot be a pipe: name a file")})
	case len(file.Problems) > 0:
		return c.refuseAll(exit.Ending{Report: &report, Refused: exit.Refuse(exit.Invalid, "%s is not valid, and stays as it is", file.Path)})
	case file.IsForeign():
		return c.refuseAll(exit.Ending{Report: &report, Refused: exit.Refuse(exit.Invalid, "%s lacks the comment that settle gather writes, and stays as it is: rename the file", file.Path)})
	}
	load.StopForVaults() // a fact may depend on a value in an undecrypted vault
	g := &gathering{Command: c, load: load, base: base, replies: map[string]*reply{}}
	g.Survey = factsfile.NewSurvey(file.Values, c.Gather.inventory.Groups[0].Hosts)
	file.Values = g.Known
	if refused := g.askInRounds(ctx); refused != nil {
		return c.refuseAll(exit.Ending{Report: &report, Refused: refused, Cause: context.Cause(ctx)})
	}
	g.failLeftOut()
	return g.conclude()
}

func (g *gathering) askInRounds(ctx context.Context) *exit.Refusal {
	g.noteReads()
	for range maxRounds {
		names := g.ListNames()
		due := g.listDue(names)
		if len(due) == 0 {
			return nil
		}
		changed := g.ask(ctx, due, names)
		if ctx.Err() != nil {
			return exit.Refuse(exit.Failed, "%s stays as it is: %w", g.load.Facts().Path, context.Cause(ctx))
		}
		g.noteReads()
		if !g.markStale(changed) && len(g.listDue(g.ListNames())) == 0 {
			return nil
		}
		if _, refused := g.load.Check(ctx); refused != nil { // recompute the predicted answers with the new facts
			return refused
		}
		g.noteReads()
	}
	return exit.Refuse(exit.Failed, "the hosts still want further facts after %d rounds: let fewer facts decide which other facts are read", maxRounds)
}

// noteReads records which facts each host reads, from its reply or else from the local load.
func (g *gathering) noteReads() {
	for i := range g.base.Hosts {
		h := &g.base.Hosts[i]
		if r := g.replies[h.ID]; r.hasLoaded() {
			g.SetReads(h.ID, r.Gathering)
			continue
		}
		foreseen := g.load.ForeseePeers(h)
		g.SetReads(h.ID, declaredfacts.Gathering{Reads: foreseen.Reads, Missing: foreseen.Missing})
	}
}

// listDue returns the hosts to query in the next round. A host outside the manifest's `limit` is queried only if its facts
// are read.
func (g *gathering) listDue(names []string) (due []hosts.Host) {
	inv, read := &g.Gather.inventory, g.ListRead()
	for _, h := range slices.Concat(g.base.Hosts, inv.outsiders) {
		isWanted := inv.isInLimit(&h) || read[h.ID] != nil
		if isWanted && inv.isAsked[h.ID] && g.replies[h.ID].isDue(names) {
			due = append(due, h)
		}
	}
	return due
}

func (r *reply) isDue(names []string) bool {
	if r == nil || r.Offers == nil { // a host that failed to answer is not retried
		return r == nil
	}
	return r.isStale || slices.ContainsFunc(names, func(name string) bool { return r.Offers[name] == declaredfacts.Offer{} })
}

// ask runs one round of gathering, and returns the facts whose values changed.
func (g *gathering) ask(ctx context.Context, due []hosts.Host, names []string) map[manifests.PeerFact]bool {
	g.names = nil
	for i := range due {
		g.names = append(g.names, due[i].Name)
	}
	round := &rollout.Run{Hosts: due, Dialer: g.base.Dialer, Show: g.newUnheardShow(), Blank: g.base.Blank, Locate: g.base.Locate}
	round.Project, round.FindLogin = g.base.Project, g.base.FindLogin
	g.base.Show = round.Show // so that a prompt hides this round's progress
	round.Prepare = func(ctx context.Context, h *hosts.Host, s *client.Session) (*wire.Request, client.Partner, error) {
		if !g.Gather.inventory.isInLimit(h) { // hosts outside `limit` receive no files or variables
			return &wire.Request{Args: g.Payload.Args[:1], Gathers: names}, client.Partner{}, nil
		}
		request, partner, err := g.load.Prepare(ctx, h, s)
		if err == nil {
			request.Gathers = names
		}
		return request, partner, err
	}
	defer g.passSignals(ctx, round)()
	round.Start(ctx, rollout.Batches{})
	round.Close()
	changed := map[manifests.PeerFact]bool{}
	for n := range due {
		r := newReply(round.Outcomes[n], round.Outputs[n])
		g.replies[due[n].ID] = r
		redact := func(text string) string { return g.load.Redactor(&due[n], true).Redact(text) }
		for _, name := range names {
			fact := manifests.PeerFact{Host: due[n].ID, Name: name}
			if offer, has := r.Offers[name]; has && g.Take(fact, offer.RejectSecrets(redact)) {
				changed[fact] = true
			}
		}
	}
	return changed
}

// failLeftOut records an error for each missing fact of a host that is not reached over ssh, such as a local host.
func (g *gathering) failLeftOut() {
	for _, fact := range g.ListRead().List() {
		isLeftOut := g.Gather.inventory.isAsked[fact.Host] && g.replies[fact.Host] == nil
		if isLeftOut && g.Known.Get(fact) == "" {
			g.Take(fact, declaredfacts.Offer{Problem: "the fact was not read, because the host's connection is not ssh"})
		}
	}
}

func newReply(o runinfo.HostRun, output wire.Output) *reply {
	r := &reply{outcome: o, said: output.Err}
	if err := json.Unmarshal([]byte(output.Out), &r.Gathering); err != nil {
		r.Gathering = declaredfacts.Gathering{}
		if o.ExitCode == exit.OK {
			r.outcome.ExitCode, r.outcome.Error = exit.Failed, "read the answer: "+err.Error()
		}
	}
	return r
}

// markStale marks the replies that were based on outdated facts, and reports whether any host reads a changed fact.
func (g *gathering) markStale(changed map[manifests.PeerFact]bool) bool {
	isChanged := func(fact manifests.PeerFact) bool { return changed[fact] }
	hasStale := slices.ContainsFunc(g.ListRead().List(), isChanged)
	for _, r := range g.replies {
		r.isStale = slices.ContainsFunc(r.Reads, isChanged)
		hasStale = hasStale || r.isStale
	}
	return hasStale
}

// selectForGather selects all hosts, because hosts excluded by --limit still read other hosts' facts.
func (inv *inventory) selectForGather() {
	inv.isAsked = map[string]bool{}
	for i := range inv.selected {
		inv.isAsked[inv.selected[i].ID] = true
	}
	inv.selected = slices.Clone(inv.Hosts)
}

// setOutsidersApart moves hosts outside the manifest's `limit` from selected to outsiders.
func (inv *inventory) setOutsidersApart() {
	inv.outsiders = slices.DeleteFunc(slices.Clone(inv.selected), func(h hosts.Host) bool { return inv.isInLimit(&h) })
	inv.selected = slices.DeleteFunc(inv.selected, func(h hosts.Host) bool { return !inv.isInLimit(&h) })
}
