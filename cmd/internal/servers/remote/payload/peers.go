package payload

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/factsfile"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
)

// peers answers a host's queries about other hosts. It never returns secret or encrypted values.
type peers struct {
	managed   outside.Managed
	inventory *hosts.Inventory
	files     func(path string) []byte // reads a variable file
	keys      *encrypted.Keys
	facts     *factsfile.File
	isListed  bool // the hosts come from an inventory file, not --ssh

	dir        string // the manifest's directory
	readShared func(path string) ([]byte, error)

	mu        sync.Mutex
	reader    *hosts.Reader
	secrets   map[string]bool     // variables that the manifest declares secret
	encrypted map[string][]string // variable names by encrypted file; nil if it cannot be decrypted
}

// setSecrets marks variables as secret, so that queries never return them. It reports whether any are new.
func (p *peers) setSecrets(names []string) (isNew bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, name := range names {
		if !p.secrets[name] {
			p.secrets[name], p.reader, isNew = true, nil, true
		}
	}
	return isNew
}

func (p *peers) values(name string, ids []string) []manifests.InventoryValue {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.reader == nil {
		p.reader = p.inventory.NewReader()
		p.reader.Withhold, p.reader.Dir, p.reader.ReadShared = p.withhold, p.dir, p.readShared
	}
	return p.reader.Values(name, ids)
}

func (p *peers) withhold(h *hosts.Host, name string) (reason string, isClosed bool) {
	const advice = ", and the inventory shows no secrets"
	if p.secrets[name] || passwordName().MatchString(name) {
		return "is secret" + advice, false
	}
	for _, l := range slices.Backward(h.Layers) {
		switch {
		case l.Has(name) && h.MergedBy == "":
			return "", false
		case !l.IsEncrypted() && (l.IsAnsible || !l.IsVault()):
		case slices.Contains(p.listEncrypted(l.Path), name):
			return "is in " + l.Path + advice, false
		case p.listEncrypted(l.Path) == nil && !strings.HasPrefix(name, "ansible_") && !slices.Contains(h.Names(), name):
			return "may be in " + l.Path + advice, true
		}
	}
	return "", false
}

func (p *peers) listEncrypted(path string) []string {
	names, isKnown := p.encrypted[path]
	if isKnown {
		return names
	}
	if text, err := p.keys.Decrypt(p.files(path)); err == nil {
		variables, _ := hosts.ListVariables(path, text) // the host that reads the file reports any error
		names = []string{}
		for _, v := range variables {
			names = append(names, v.Name)
		}
	}
	p.encrypted[path] = names
	return names
}

// describe returns the inventory data that is sent to h up front.
func (p *peers) describe(h *hosts.Host) wire.Inventory {
	inv := wire.Inventory{Name: h.ID, Managed: p.managed, Names: h.Names(), IsListed: p.isListed, FactsFile: p.facts.Path, Gathered: p.facts.Values[h.ID]}
	inv.HasGroups = len(p.inventory.Hosts) > 1 || !slices.Contains(h.Groups, "ungrouped")
	for i := 0; p.isListed && i < len(p.inventory.Groups); i++ {
		inv.GroupNames = append(inv.GroupNames, p.inventory.Groups[i].Name)
	}
	for _, l := range h.Layers {
		if l.Locked() != nil && !l.IsSpared() {
			inv.ClosedVaults = append(inv.ClosedVaults, l.Path)
		}
	}
	if p.isListed && h.Port != "" {
		inv.Names = append(inv.Names, "ansible_port", "ansible_ssh_port")
	}
	if p.isListed && h.User != "" {
		inv.Names = append(inv.Names, "ansible_user", "ansible_ssh_user")
	}
	return inv
}

// answer resolves an inventory query for groups, a gathered fact or a variable.
func (p *peers) answer(q wire.Question) wire.Answer {
	if q.Name == "" {
		return wire.Answer{Question: q, Groups: p.inventory.Groups}
	}
	if name, isFact := strings.CutPrefix(q.Name, outside.FactVariable); isFact {
		return wire.Answer{Question: q, Values: p.readFacts(name, q.Hosts)}
	}
	return wire.Answer{Question: q, Values: p.values(q.Name, q.Hosts)}
}

// answersAlike reports whether earlier inventory queries would still get the same answers.
func (p *peers) answersAlike(earlier []wire.Answer) bool {
	return !slices.ContainsFunc(earlier, func(a wire.Answer) bool { return !slices.Equal(a.Values, p.answer(a.Question).Values) })
}

// answerHost is like answer, for a query sent by a host. The host gets only variables that its files mention.
func (p *peers) answerHost(q wire.Question, r *wire.Request, pack *site.Pack, found *inspection) wire.Answer {
	isMentioned := found.findMentioned(r, pack)
	mentions := func(text string) bool { return found.NeedsHost || isMentioned(text) }
	isOwn := slices.Equal(q.Hosts, []string{r.Inventory.Name})
	isAboutHost := q.Name == "" || q.Name == manifests.InventoryAddress || q.Name == "group_names" || strings.HasPrefix(q.Name, "inventory_hostname") || loginName().MatchString(q.Name)
	isAboutHost = isAboutHost || strings.HasPrefix(q.Name, outside.FactVariable)       // only facts that hosts read are stored
	isAboutHost = isAboutHost || q.Name == "playbook_dir" && mentions("inventory_dir") // lookups use both to find files
	if (isOwn || slices.ContainsFunc([]string{"inventory", "groups", "hostvars"}, mentions)) && (isAboutHost || mentions(q.Name)) {
		return p.answer(q)
	}
	if strings.HasPrefix(q.Name, "ansible_") { // may be a fact with a computed name, such as an interface's
		if a := p.answer(q); !slices.ContainsFunc(a.Values, isSet) {
			return a
		}
	}
	refusal := manifests.InventoryValue{Problem: "no file of the manifest names " + q.Name + ", so the hosts do not get it"}
	return wire.Answer{Question: q, Values: slices.Repeat([]manifests.InventoryValue{refusal}, len(q.Hosts))}
}

func isSet(v manifests.InventoryValue) bool { return v != manifests.InventoryValue{} }

// stopHidden blocks the run on hosts whose login settings, such as ansible_host, are in an encrypted Ansible variable file.
func (p *peers) stopHidden(selected []hosts.Host) {
	for n := range selected {
		for _, l := range selected[n].Layers {
			if !l.IsAnsible || !l.IsEncrypted() {
				continue
			}
			if names := p.listEncrypted(l.Path); slices.ContainsFunc(names, loginName().MatchString) {
				selected[n].Stopped = fmt.Errorf("%s sets a part of the login, which settle reads only in clear text: move it to a file beside it", l.Path)
			}
		}
	}
}
