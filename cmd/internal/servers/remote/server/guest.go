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

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/facts"
)

// Guest is a settle command that runs on this host on behalf of a controller connected over ssh.
type Guest struct {
	*wire.Request
	Wait    time.Duration // how long to wait for other runs that use the project directory
	Applies bool          // the command is an apply that does not show a plan first

	link      *Link
	signals   context.Context // canceled by the first signal
	site      *Site
	login     *Login
	boot      string // the current boot id
	mark      string // see wire.Machine.Mark
	newName   string // the manifest's new name, if its directory keeps a previous name
	inventory *manifests.Inventory
	inputs    manifests.Inputs
	keys      *encrypted.Keys
	opened    map[string]wire.Clear // decrypted secrets, by digest of the ciphertext
	refused   *exit.Refusal         // set if the project directory could not be prepared

	masking sync.Mutex
	masks   []string // values that commands have marked as secret so far
}

// Accept waits for the controller's request. The working directory must be settle's ssh directory on this host. If the
// controller only reconnects to an earlier run, Accept handles that and returns a nil Guest.
func Accept(ctx context.Context, link *Link, gather func() (map[string]any, error), boot string) (*Guest, error) {
	order, err := link.Receive()
	for err == nil && order.Describe {
		found, _ := gather()           // the run reports the error if it needs the facts
		text, _ := json.Marshal(found) // cannot fail: only strings, numbers, lists and maps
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
		_ = os.Setenv(name, text) // valid, because it came from the controller's environment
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

// Enter installs the project files, and makes their directory the working directory.
func (g *Guest) Enter(in manifests.Inputs) *exit.Refusal {
	if g.site == nil {
		return nil
	}
	g.inputs, g.site.FindUses = in, g.findUses
	g.enter()
	return g.Supply(&in)
}

// RefuseInside returns errors if the manifest manages paths inside the project directory. places are the managed paths
// found by the load. The controller has checked only the paths that are the same on every host.
func (g *Guest) RefuseInside(places []entry.Place) (model.Problems, *exit.Refusal) {
	if g.AllowRelative || !site.MayBeInside(places, g.site.Root) {
		return nil, nil
	}
	g.AllowRelative = true // skip this test in the apply that follows a plan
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

// withInputs returns src with the controller's variables.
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

// Supply adds the controller's variable files, inventory and decryption to in. It returns an error if the manifest must not
// be loaded. Call it while signals are being watched, so that none is lost.
func (g *Guest) Supply(in *manifests.Inputs) *exit.Refusal {
	in.VarFiles, in.FactFiles, in.Decrypt = g.VarFiles, g.FactFiles, g.decrypt
	in.WithheldEntries = g.WithheldEntries
	in.Inventory = func() *manifests.Inventory { return g.inventory }
	in.AnsibleManaged = func(string) outside.Managed { return g.Inventory.Managed }
	if g.signals.Err() != nil {
		return exit.Refuse(exit.Failed, "not started: %w", context.Cause(g.signals))
	}
	return g.refused
}

// ask sends a query to the controller. If there is no reply, the empty Answer makes the load fail rather than continue with
// empty groups.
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
		if part.WriteString(line); part.Len() > 1<<20 { // the controller limits the line length
			g.link.Send(wire.Message{Output: &wire.Output{Out: part.String()}})
			part.Reset()
		}
	}
	g.link.Send(wire.Message{Output: &wire.Output{Out: part.String()}})
}

// decrypt decrypts data with a key on this host or, failing that, requests the plaintext from the controller.
func (g *Guest) decrypt(_ string, data []byte) ([]byte, error) {
	text, own := g.keys.Decrypt(data)
	isVault := vault.Is(data) // hosts never have the vault password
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

// Confirm sends a plan, and reports whether the controller approved it. The project directory is unlocked while the user
// reads the plan.
func (g *Guest) Confirm(plan *model.Report) bool {
	g.site.Leave()
	g.link.SendReport(*plan, true)
	answer, _ := g.link.Receive() // a closed connection means no
	if answer.Confirm {
		g.Applies = mode.Parse(g.Args[0]) == mode.Apply // an undo does not update the project files
		g.enter()
	}
	return answer.Confirm
}

// SendPlan sends a plan for the controller to save.
func (g *Guest) SendPlan(plan *wire.Plan) { g.link.Send(wire.Message{Plan: plan}) }

// Finish sends the report. It unlocks the project directory first, because the connection may hang.
func (g *Guest) Finish(report *model.Report) {
	var kept []string
	if g.site != nil {
		g.site.Leave()
		kept = g.site.Kept
	}
	if len(kept) > 0 {
		report.Warnings = append(report.Warnings, model.Problem{
			File: g.Site.Manifest, Note: true,
			Message: "files that the host had in the manifest's directory were in the way of the project, and are now " + model.ListPaths(kept),
		})
	}
	g.repeatMasks()
	if g.login.finish(report, g.signals.Err() != nil) {
		g.link.SendReport(*report, false)
		g.awaitRelease(report)
	}
}

// OperatorJob returns the CI job in which the controller runs, or the zero Job.
func (g *Guest) OperatorJob() checkout.Job { return checkout.Job(g.Job) }

// Origin returns a digest of the project's path on the controller.
func (g *Guest) Origin() string { return g.Site.Origin }

// Visitor returns this host's inventory name, and the controller's git checkout.
func (g *Guest) Visitor() (string, model.Checkout) { return g.Inventory.Name, g.Checkout }

// HasCommit queries whether the controller's checkout contains commit. Without a reply, it returns model.No.
func (g *Guest) HasCommit(commit string) model.Certainty {
	return g.ask(wire.Question{Commit: commit}).HasCommit
}

// FindEdit queries the controller for a file with uncommitted changes.
func (g *Guest) FindEdit() checkout.Edit { return g.ask(wire.Question{Edit: true}).Edited }

// SumInputs queries the controller for the digests of the commands' inputs in its checkout. Without a reply, it returns none.
func (g *Guest) SumInputs() checkout.Sums {
	return g.ask(wire.Question{Inputs: true}).InputSums
}

// ListControllerNotes returns the notes that the controller has sent for the report.
func (g *Guest) ListControllerNotes() model.Problems { return g.OnceNotes }
