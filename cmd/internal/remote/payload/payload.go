// Package payload decides what each host of a run over ssh gets: files, values, private keys, and
// the clear text of encrypted files. It finds that out by loading the manifest as the host will.
package payload

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/remote/ansiblecfg"
	"github.com/settle-cm/settle/cmd/internal/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/remote/client"
	"github.com/settle-cm/settle/cmd/internal/remote/factsfile"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// Options come from the command line.
type Options struct {
	Path          string           // of the manifest
	Args          []string         // the command and the flags for the hosts
	Inputs        manifests.Inputs // the values and facts that it gives
	Identities    []string
	Vault         *vault.Passwords
	Sources       []string // the files and directories that list the hosts
	Private       []string // files that no host gets
	Strict        bool
	AllowRelative bool
	Words         []string // the arguments of the command before the manifest
	IsLenient     bool     // the command works for a manifest with problems, or reports them itself
	IsLocal       bool     // the only host is this machine, so nothing is sent

	// CheckSelection refuses names of resources in flags that a manifest does not have.
	CheckSelection func(*model.Manifest) *exit.Refusal
}

// Payload is all that the hosts of a run may get. Each gets its own part.
type Payload struct {
	// Terminal waits until the terminal is free for a question. Prepare needs it.
	Terminal func() (release func())

	Options
	inspector *inspector
	site      *site.Site
	keys      *encrypted.Keys
	checked   map[string]*inspection // by host
	inspected sync.Map               // by host: the *inspection with its facts, if one was needed
	inventory *hosts.Inventory
	selected  []hosts.Host
	checkout  checkout.Dir
	findEdit  func() string // asks the checkout once for all hosts
	began     time.Time
}

// Open reads the manifest and the values of some hosts, and lists the manifest's directory.
func Open(ctx context.Context, o Options, inv *hosts.Inventory, selected []hosts.Host) (*Payload, *exit.Refusal) {
	managed := o.findManaged(inv)
	o.Inputs.AnsibleManaged = func(string) outside.Managed { return managed }
	i := &inspector{
		vault: o.Vault, given: o.Inputs, isLocal: o.IsLocal, files: map[string][]byte{}, words: map[string]bool{},
		environ: slices.DeleteFunc(os.Environ(), func(pair string) bool { return !isValue(pair) }),
	}
	i.refusesRelative = !o.IsLocal && !o.AllowRelative && !o.IsLenient
	quiet := encrypted.NewKeys(encrypted.Options{Files: o.Identities, Vault: o.Vault}) // no question: the hosts may have keys of their own
	i.peers = &peers{inventory: inv, managed: managed, files: i.readValues, keys: quiet, isListed: o.Sources != nil, secrets: map[string]bool{}, encrypted: map[string][]string{}}
	if refused := i.readLayers(ctx, selected); refused != nil {
		return nil, refused
	}
	i.peers.stopHidden(selected)
	var err error
	if i.src, _, err = argfiles.ReadManifest(ctx, o.Path, nil); err != nil {
		return nil, exit.Refuse(exit.Unreadable, "%s: %w", o.Path, err)
	}
	if !o.IsLocal && hasHome(i.src.Dir) {
		return nil, exit.Refuse(exit.Usage, "%s: the hosts would get all of %s, with your home directory: move the manifest into a directory of its own, or write a %s there", o.Path, i.src.Dir, bundle.IgnoreFile)
	}
	head := project.ReadHead(i.src)
	i.peers.facts = factsfile.Open(o.Sources, o.Path, head.Name).Inherit(head.FormerName)
	given, passwords := o.Vault.Files()
	kept := site.Options{Head: head, Private: slices.Concat(o.Private, listHostFiles(head), given), Passwords: passwords, ReadInventory: readInventory(i.src.Dir)}
	if i.peers.facts.IsOurs {
		kept.Private = append(kept.Private, i.peers.facts.Path)
	}
	kept.Suspects = o.Vault.ListSuspects(model.KeepsPasswordFilesBehind.In(head.Edition))
	if i.site, err = site.Open(ctx, i.src.Dir, kept); err != nil {
		return nil, exit.Refuse(exit.Invalid, "pack %s: %w; name what the hosts do not need in .settleignore there", i.src.Dir, err)
	}
	if _, fate := i.site.Find(i.src.Identity); fate.IsNeverSent() {
		return nil, exit.Refuse(exit.Invalid, "%s: %s", o.Path, fate.Explain())
	}
	i.peers.dir, i.peers.readShared = i.src.Dir, func(path string) ([]byte, error) { return readShared(ctx, i.site, path) }
	keys := encrypted.NewKeys(encrypted.Options{Files: o.Identities, Ask: true, Vault: o.Vault})
	p := &Payload{Options: o, inspector: i, site: i.site, keys: keys, checked: map[string]*inspection{}, inventory: inv, selected: selected, began: time.Now().UTC()}
	if !o.IsLocal {
		p.checkout = checkout.Read(ctx, i.src.Dir)
		p.checkout.ReadAuthorship(ctx)
	}
	p.findEdit = sync.OnceValue(func() string { return p.checkout.FindEdit(ctx) })
	return p, nil
}

// readLayers reads the files under vars_from of some hosts.
func (i *inspector) readLayers(ctx context.Context, selected []hosts.Host) *exit.Refusal {
	for n := range selected {
		for _, l := range selected[n].Layers {
			if _, isRead := i.files[l.Path]; l.IsFile && !l.IsAnsible && !isRead {
				text, err := argfiles.ReadFile(ctx, l.Path, strings.NewReader(""))
				if i.files[l.Path] = text; err != nil {
					return exit.Refuse(exit.Unreadable, "vars_from of %s: %s: %w", selected[n].Name, l.Path, argfiles.ExplainError(err, ": name a file, relative to the file of hosts"))
				}
			}
		}
	}
	return nil
}

// listHostFiles returns the files under the key hosts, and those of the inventory of an ansible.cfg among them.
// They stay behind also when the flags name other hosts.
func listHostFiles(head project.Head) []string {
	files := slices.Clone(head.Hosts)
	for _, path := range head.Hosts {
		if !ansiblecfg.IsConfig(path) {
			continue
		}
		config, _ := ansiblecfg.Read(path) // reading the hosts reports a mistake
		for _, named := range config.Inventory {
			inside, _ := hosts.ListDirectory(named, *config) // none for a file
			files = append(append(files, named), inside...)
		}
	}
	return files
}

// hasHome reports whether a directory is or contains the operator's home directory, and has no
// .settleignore. One without .ssh does not count: CI systems make the checkout the home.
func hasHome(dir string) bool {
	exists := func(dir, name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	home, noHome := os.UserHomeDir()
	info, err := os.Stat(dir)
	if noHome != nil || err != nil || !exists(home, ".ssh") || exists(dir, bundle.IgnoreFile) {
		return false
	}
	for last := ""; home != last; last, home = home, filepath.Dir(home) {
		if above, err := os.Stat(home); err == nil && os.SameFile(info, above) {
			return true
		}
	}
	return false
}

// Check loads the manifest once for each set of values that hosts have, and returns the problems
// that do not depend on a host's facts or environment.
func (p *Payload) Check(ctx context.Context) (model.Problems, *exit.Refusal) {
	var problems model.Problems
	shared := map[string]*inspection{}
	for i := range p.selected {
		h := &p.selected[i]
		if h.Stopped != nil && !h.IsSpared {
			continue
		}
		key := func() string { return digestFiles(p.inspector.varFiles(h)) }
		if p.checked[h.Name] = shared[key()]; p.checked[h.Name] != nil {
			continue
		}
		found, refused := p.check(ctx, h)
		if refused != nil {
			return nil, refused
		}
		if p.checked[h.Name] = found; !found.isOwn {
			shared[key()] = found
		}
		if !p.IsLenient {
			problems = append(problems, found.listProblems(p.Strict)...)
		}
	}
	if first := p.checkFacts(); first != nil && !p.IsLenient {
		problems = first
	}
	if problems = problems.Sort(); len(problems) > 0 {
		return problems, exit.Refuse(exit.Invalid, "%s: %s", p.Path, model.CountNoun(len(problems), "problem"))
	}
	return nil, nil
}

func digestFiles(files []manifests.ValueFile) (key string) {
	for _, f := range files {
		key += fmt.Sprintln(f.Path, f.Ansible, site.Digest(f.Bytes))
	}
	return key
}

func (p *Payload) check(ctx context.Context, h *hosts.Host) (*inspection, *exit.Refusal) {
	found, err := p.inspector.inspect(ctx, h, nil, p.inspector.peers.keys)
	if err != nil {
		return nil, exit.Refuse(exit.Invalid, "load %s: %w", p.Path, err)
	}
	if p.IsLocal {
		return found, nil
	}
	pack, err := p.site.Pack(ctx, found.Needs, p.site.Name(found.Name))
	if err != nil {
		return nil, exit.Refuse(exit.Invalid, "pack %s: %w", p.site.Dir, err)
	}
	if model.KeepsPasswordFilesBehind.In(p.site.Edition) {
		found.Unsent = append(found.Unsent, p.findMissedCopies(found, pack)...)
	}
	if found.Manifest != nil && !found.Incomplete && !found.NeedsHost && !p.IsLenient {
		return found, p.CheckSelection(found.Manifest)
	}
	return found, nil
}

// Supply gives a load on this machine the values and the inventory of the first host that has a login.
func (p *Payload) Supply(in *manifests.Inputs) {
	h := &p.selected[max(0, slices.IndexFunc(p.selected, func(h hosts.Host) bool { return h.Stopped == nil }))]
	if found := p.checked[h.Name]; found != nil {
		p.inspector.learnAsked(h, found, true)
	}
	in.VarFiles, in.Inventory = p.inspector.varFiles(h), p.inspector.inventory(h, &inspection{})
	in.AnsibleManaged = p.Inputs.AnsibleManaged
}

// Prepare returns the request for a host. Which further files it gets, and which are opened for
// it, follows from the manifest as it loads with the host's facts.
func (p *Payload) Prepare(ctx context.Context, h *hosts.Host, s *client.Session) (*wire.Request, client.Partner, error) {
	return p.prepare(ctx, h, s.Describe)
}

// prepare is Prepare without a connection. describe returns the facts of the host, with some facts for Jinja.
func (p *Payload) prepare(ctx context.Context, h *hosts.Host, describe func(ansible ...string) (wire.Machine, error)) (*wire.Request, client.Partner, error) {
	request := &wire.Request{
		Args: p.Args, Words: p.Words, Environ: p.inspector.environ, VarFiles: p.inspector.varFiles(h), FactFiles: p.Inputs.FactFiles,
		Inventory: p.inspector.peers.describe(h), AllowRelative: p.AllowRelative || p.IsLenient, Checkout: p.checkout.Checkout, Rollout: p.began,
		Job: wire.Job(checkout.FindJob(os.Getenv, p.Path)),
	}
	found := p.checked[h.Name]
	name, mayNeedMore := p.site.Name(found.Name), p.inspector.mayNeedMore(found)
	pack, err := p.site.Pack(ctx, found.Needs, name)
	var machine wire.Machine
	if err == nil && (mayNeedMore || found.needsMachine() && mayAsk(request, pack)) {
		machine, err = describe(listAnsibleFacts(found.findMentioned(request, pack))...)
	}
	inspect := sync.OnceValues(func() (*inspection, error) {
		defer p.Terminal()() // a key may ask for its passphrase
		withFacts, err := p.inspector.inspect(ctx, h, &machine, p.keys)
		if err == nil {
			p.inspected.Store(h.Name, withFacts)
		}
		return withFacts, err
	})
	if err == nil && mayNeedMore {
		if found, err = inspect(); err == nil {
			pack, err = p.site.Pack(ctx, found.Needs, name)
		}
	}
	if err != nil {
		return nil, client.Partner{}, err
	}
	request.Site = wire.Site{Name: name, Manifest: filepath.Base(p.Path), Digest: pack.Digest, Origin: p.site.Origin(), Entries: pack.Entries, Held: map[string]string{}}
	if found.Manifest != nil { // its names may have expressions
		request.Project = wire.Project{Name: found.Manifest.Name, FormerName: found.Manifest.FormerName, Edition: found.Manifest.Edition}
	}
	request.VarFiles, request.Inventory.Answers = p.inspector.varFiles(h), found.answers
	for name, fate := range pack.Held {
		request.Site.Held[name] = fate.Explain()
	}
	answer := func(q wire.Question) wire.Answer {
		switch {
		case q.Commit != "":
			return wire.Answer{Question: q, HasCommit: p.checkout.HasChanges(ctx, q.Commit)}
		case q.Edit:
			return wire.Answer{Question: q, EditedFile: p.findEdit()}
		}
		return p.inspector.peers.answerHost(q, request, pack, p.findInspection(h))
	}
	decrypt, noteSecrets := p.offerSecrets(ctx, h, &machine, inspect, pack)
	return request, client.Partner{
		Site: pack.Data, Answer: answer, Decrypt: decrypt,
		Notes: func() model.Problems {
			return slices.Concat(p.noteHeld(found, pack), noteSecrets(), p.noteAllVariables(h))
		},
		Redact: func(m *wire.Message) { m.Redact(p.Redactor(h, m.QuotesHost()).Redact) },

		CommonNotes: func() model.Problems { return p.findInspection(h).Displaced },
	}, nil
}

// findInspection returns the most complete load for a host, or nil.
func (p *Payload) findInspection(h *hosts.Host) *inspection {
	if withFacts, ok := p.inspected.Load(h.Name); ok {
		return withFacts.(*inspection)
	}
	return p.checked[h.Name]
}

// Locate returns the path by which the operator knows a file of the manifest's directory.
func (p *Payload) Locate(file string) string {
	dir := filepath.Dir(p.Path)
	isGiven := func(f manifests.ValueFile) bool { return f.Path == file }
	if dir == "." || !p.site.Has(file) || slices.ContainsFunc(p.Inputs.VarFiles, isGiven) {
		return file
	}
	return filepath.Join(dir, file)
}

// findManaged returns ansible_managed. Without a file of hosts, it is that of the manifest's own ansible.cfg.
func (o *Options) findManaged(inv *hosts.Inventory) outside.Managed {
	if o.Sources == nil && o.Inputs.AnsibleManaged != nil {
		return o.Inputs.AnsibleManaged(o.Path)
	}
	return inv.Managed()
}
