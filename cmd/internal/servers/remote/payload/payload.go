// Package payload decides what is sent to each host in a run over ssh: files, variables, private keys and decrypted
// secrets. To find out what a host needs, it loads the manifest on the controller (the machine where settle was started) as
// that host will. Such a load is called an inspection. A share is the set of decrypted secrets that a host may request.
//
// Package operator calls Open, Payload.Check and then Payload.Prepare for each host; start there. cmd/settle also calls
// ListRelease for settle-fleet.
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

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// Options come from the command line.
type Options struct {
	Path          string           // path of the manifest
	Args          []string         // subcommand and flags to run on the hosts
	Inputs        manifests.Inputs // variables and facts from the command line
	Identities    []string
	Vault         *vault.Passwords
	Sources       []string // inventory files and directories
	Private       []string // files that are never sent
	Strict        bool
	AllowRelative bool
	Words         []string // positional arguments before the manifest
	IsLenient     bool     // the command tolerates an invalid manifest, or reports the errors itself
	IsLocal       bool     // the only host is this machine, so nothing is sent

	Calls CallOptions

	// CheckSelection returns an error if a flag names a resource that is not in the manifest.
	CheckSelection func(*model.Manifest) *exit.Refusal
}

// Payload is everything that may be sent to the hosts in a run. Each host receives only its own part.
type Payload struct {
	// Terminal waits for exclusive use of the terminal, for a prompt. It must be set before Prepare is called.
	Terminal func() (release func())

	Options
	inspector *inspector
	site      *site.Site
	keys      *encrypted.Keys
	checked   map[string]*inspection // results of Check, by host name
	inspected sync.Map               // host name to *inspection loaded with that host's facts, if needed
	inventory *hosts.Inventory
	selected  []hosts.Host
	checkout  checkout.Dir
	findEdit  func() checkout.Edit // returns a file with uncommitted changes; cached for all hosts
	began     time.Time

	guarded []site.Delegated // the resources of any selected host whose files no host may get
	serving sync.Mutex       // allows one helper at a time, because a CA in files may have no lock

	reporters sync.Map // a note's message to the *callServer that reports it; see noteNewFiles
}

// Open reads the manifest and the selected hosts' variables, and lists the manifest's directory.
func Open(ctx context.Context, o Options, inv *hosts.Inventory, selected []hosts.Host) (*Payload, *exit.Refusal) {
	managed := o.findManaged(inv)
	o.Inputs.AnsibleManaged = func(string) outside.Managed { return managed }
	i := &inspector{
		vault: o.Vault, given: o.Inputs, isLocal: o.IsLocal, files: map[string][]byte{}, words: map[string]bool{},
		environ: slices.DeleteFunc(os.Environ(), func(pair string) bool { return !isValue(pair) }),
	}
	i.refusesRelative = !o.IsLocal && !o.AllowRelative && !o.IsLenient
	quiet := encrypted.NewKeys(encrypted.Options{Files: o.Identities, Vault: o.Vault}) // never prompts: the hosts may have their own keys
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
	i.peers.facts = i.openFacts(ctx, o.Sources, head)
	given, passwords := o.Vault.Files()
	kept := site.Options{Head: head, Private: slices.Concat(o.Private, listHostFiles(head), given), Passwords: passwords, ReadInventory: readInventory(i.src.Dir)}
	if i.peers.facts.IsOurs {
		kept.Private = append(kept.Private, i.peers.facts.Path)
	}
	kept.Suspects, kept.Only = o.Vault.ListSuspects(), o.Calls.Selection.Only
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
	p.findEdit = sync.OnceValue(func() checkout.Edit { return p.checkout.FindEdit(ctx) })
	return p, nil
}

// readLayers reads the `vars_from` files of the selected hosts.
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

// listHostFiles returns the inventory files under the manifest's `hosts` key, including those named by an ansible.cfg
// there. They are not sent, even if flags select other hosts.
func listHostFiles(head project.Head) []string {
	files := slices.Clone(head.Hosts)
	for _, path := range head.Hosts {
		if !ansiblecfg.IsConfig(path) {
			continue
		}
		config, _ := ansiblecfg.Read(path) // errors are reported when the inventory is read
		for _, named := range config.Inventory {
			inside, _ := hosts.ScanDirectory(named, *config) // empty if named is a file
			files = slices.Concat(files, []string{named}, inside.Files, inside.Skipped)
		}
	}
	return files
}

// hasHome reports whether dir is or contains the user's home directory, and has no .settleignore. A home without .ssh does
// not count, because CI systems set HOME to the checkout.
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

// Check loads the manifest once for each distinct set of host variables. It returns the validation errors that do not
// depend on a host's facts or environment.
func (p *Payload) Check(ctx context.Context) (model.Problems, *exit.Refusal) {
	var problems model.Problems
	shared := map[string]*inspection{}
	ahead := preloader{payload: p, shared: shared}
	for i := range p.selected {
		h := &p.selected[i]
		if h.Stopped != nil && !h.IsSpared {
			continue
		}
		key := func() string { return digestFiles(p.inspector.varFiles(h)) }
		if p.checked[h.Name] = shared[key()]; p.checked[h.Name] != nil {
			continue
		}
		found, refused := p.check(ctx, h, ahead.take(ctx, i))
		if refused != nil {
			return nil, refused
		}
		ahead.last = found
		if p.checked[h.Name] = found; !found.isOwn {
			shared[key()] = found
		}
		if !p.IsLenient {
			problems = append(problems, found.listProblems(p.Strict)...)
		}
	}
	if len(problems) == 0 {
		problems = slices.Concat(p.checkDelegated(ctx), p.checkEntries(ctx))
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

// check packs the files of one host. If found is nil, it first loads the manifest for that host.
func (p *Payload) check(ctx context.Context, h *hosts.Host, found *inspection) (*inspection, *exit.Refusal) {
	if found == nil {
		var err error
		if found, err = p.inspector.inspect(ctx, h, nil, p.inspector.peers.keys); err != nil {
			return nil, exit.Refuse(exit.Invalid, "load %s: %w", p.Path, err)
		}
	}
	if p.IsLocal {
		return found, nil
	}
	if err := p.guardFiles(ctx, found); err != nil {
		return nil, exit.Refuse(exit.Invalid, "pack %s: %w", p.site.Dir, err)
	}
	pack, err := p.site.Pack(ctx, found.Needs, p.site.Name(found.Name))
	if err != nil {
		return nil, exit.Refuse(exit.Invalid, "pack %s: %w", p.site.Dir, err)
	}
	found.Unsent = append(found.Unsent, p.findMissedCopies(found, pack)...)
	if found.Manifest != nil && !found.Incomplete && !found.NeedsHost && !p.IsLenient {
		return found, p.CheckSelection(found.Manifest)
	}
	return found, nil
}

// Supply sets the inputs of a local load to the variables and inventory of the first host that has a usable login.
func (p *Payload) Supply(in *manifests.Inputs) {
	h := &p.selected[max(0, slices.IndexFunc(p.selected, func(h hosts.Host) bool { return h.Stopped == nil }))]
	if found := p.checked[h.Name]; found != nil {
		p.inspector.learnAsked(h, found, true)
	}
	in.VarFiles, in.Inventory = p.inspector.varFiles(h), p.inspector.inventory(h, &inspection{})
	in.AnsibleManaged = p.Inputs.AnsibleManaged
}

// Prepare returns the request and callbacks for a host. If necessary, it loads the manifest with the host's facts to decide
// which extra files to send and which secrets to decrypt.
func (p *Payload) Prepare(ctx context.Context, h *hosts.Host, s *client.Session) (*wire.Request, client.Partner, error) {
	return p.prepare(ctx, h, s.Describe)
}

// prepare implements Prepare without a connection. describe returns the host's facts, plus the named Ansible facts.
func (p *Payload) prepare(ctx context.Context, h *hosts.Host, describe func(ansible ...string) (wire.Machine, error)) (*wire.Request, client.Partner, error) {
	request := &wire.Request{
		Args: p.Args, Words: p.Words, Environ: p.inspector.environ, VarFiles: p.inspector.varFiles(h), FactFiles: p.Inputs.FactFiles,
		Inventory: p.inspector.peers.describe(h), AllowRelative: p.AllowRelative || p.IsLenient, Checkout: p.checkout.Checkout, Rollout: p.began,
		Job: wire.Job(checkout.FindJob(os.Getenv, p.Path)),
	}
	found := p.checked[h.Name]
	name := p.site.Name(found.Name)
	pack, err := p.pack(ctx, h, found, name)
	if err != nil {
		return nil, client.Partner{}, err
	}
	mayNeedMore := p.inspector.mayNeedMore(found) || p.needsMachineForEntries(h, found, pack)
	var machine wire.Machine
	if mayNeedMore || found.needsMachine() && mayAsk(request, pack) {
		machine, err = describe(listAnsibleFacts(found.findMentioned(request, pack))...)
	}
	inspect := sync.OnceValues(func() (*inspection, error) {
		defer p.Terminal()() // decrypting may prompt for a passphrase
		withFacts, err := p.inspector.inspect(ctx, h, &machine, p.keys)
		if err == nil {
			p.inspected.Store(h.Name, withFacts)
		}
		return withFacts, err
	})
	var facts *wire.Machine // the facts that found was loaded with
	if err == nil && mayNeedMore {
		found, err = inspect()
		facts = &machine
	}
	narrow := h
	if err == nil {
		narrow, found, pack, err = p.packOwnEntries(ctx, h, facts, found, pack)
	}
	if err != nil {
		return nil, client.Partner{}, err
	}
	request.Site = wire.Site{Name: name, Manifest: filepath.Base(p.Path), Digest: pack.Digest, Origin: p.site.Origin(), Entries: pack.Entries, Held: map[string]string{}}
	if found.Manifest != nil { // use the loaded names, because they may contain expressions
		request.Project = wire.Project{Name: found.Manifest.Name, FormerName: found.Manifest.FormerName}
	}
	request.VarFiles, request.Inventory.Answers = p.inspector.varFiles(h), found.answers
	request.SiteTexts, request.WithheldEntries = found.sentTexts, narrow.WithheldEntries
	calls := p.newCallServer(ctx, h)
	request.OnceNotes = calls.noteFiles()
	for name, fate := range pack.Held {
		request.Site.Held[name] = fate.Explain()
	}
	if narrow.WithheldEntries != nil { // found is final, and lacks the secrets of the withheld entries
		inspect = func() (*inspection, error) { return found, nil }
	}
	decrypt, noteSecrets := p.offerSecrets(ctx, narrow, &machine, inspect, pack)
	return request, client.Partner{
		Site: pack.Data, Answer: p.newAnswerer(ctx, h, request, pack), Decrypt: decrypt, Delegate: calls,
		Notes: func() model.Problems {
			return slices.Concat(p.noteHeld(found, pack), noteSecrets(), p.noteAllVariables(h), p.noteOtherTokens(h), calls.failures, calls.noteNewFiles())
		},
		Redact: func(m *wire.Message) { m.Redact(p.Redactor(h, m.QuotesHost()).Redact) },

		CommonNotes: func() model.Problems { return p.findInspection(h).Displaced },
	}, nil
}

// newAnswerer returns client.Partner.Answer for h.
func (p *Payload) newAnswerer(ctx context.Context, h *hosts.Host, request *wire.Request, pack *site.Pack) func(wire.Question) wire.Answer {
	return func(q wire.Question) wire.Answer {
		switch {
		case q.Commit != "":
			return wire.Answer{Question: q, HasCommit: p.checkout.HasChanges(ctx, q.Commit)}
		case q.Edit:
			return wire.Answer{Question: q, Edited: p.findEdit()}
		case q.Inputs:
			return wire.Answer{Question: q, InputSums: p.findInspection(h).sumInputs(ctx, p.site.Dir)}
		}
		return p.inspector.peers.answerHost(q, request, pack, p.findInspection(h))
	}
}

// findInspection returns the most complete local load of the manifest for h, or nil.
func (p *Payload) findInspection(h *hosts.Host) *inspection {
	if withFacts, ok := p.inspected.Load(h.Name); ok {
		return withFacts.(*inspection)
	}
	return p.checked[h.Name]
}

// Locate converts a path relative to the manifest's directory into the path to show to the user.
func (p *Payload) Locate(file string) string {
	dir := filepath.Dir(p.Path)
	isGiven := func(f manifests.ValueFile) bool { return f.Path == file }
	if dir == "." || !p.site.Has(file) || slices.ContainsFunc(p.Inputs.VarFiles, isGiven) {
		return file
	}
	return filepath.Join(dir, file)
}

// findManaged returns the ansible_managed setting. Without an inventory file, it comes from the manifest's own ansible.cfg.
func (o *Options) findManaged(inv *hosts.Inventory) outside.Managed {
	if o.Sources == nil && o.Inputs.AnsibleManaged != nil {
		return o.Inputs.AnsibleManaged(o.Path)
	}
	return inv.Managed()
}
