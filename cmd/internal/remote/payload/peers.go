package payload

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/remote/factsfile"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
)

// peers tells each host of the others. No secret and no encrypted value is among the answers.
type peers struct {
	managed   outside.Managed
	inventory *hosts.Inventory
	files     func(path string) []byte // returns a file of values
	keys      *encrypted.Keys
	facts     *factsfile.File
	isListed  bool // a file lists the hosts, and not --ssh

	dir        string // of the manifest
	readShared func(path string) ([]byte, error)

	mu        sync.Mutex
	reader    *hosts.Reader
	secrets   map[string]bool     // the variables that the manifest declares as secret
	encrypted map[string][]string // the names in an encrypted file, by its path; nil if no key opens it
}

// setSecrets adds variables that are never to be read.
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
		variables, _ := hosts.ListVariables(path, text) // the host that reads the file reports a mistake
		names = []string{}
		for _, v := range variables {
			names = append(names, v.Name)
		}
	}
	p.encrypted[path] = names
	return names
}

// describe returns the part of the inventory that a host gets without a question.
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

// answer returns the answer to a question of a load.
func (p *peers) answer(q wire.Question) wire.Answer {
	if q.Name == "" {
		return wire.Answer{Question: q, Groups: p.inventory.Groups}
	}
	if name, isFact := strings.CutPrefix(q.Name, outside.FactVariable); isFact {
		return wire.Answer{Question: q, Values: p.readFacts(name, q.Hosts)}
	}
	return wire.Answer{Question: q, Values: p.values(q.Name, q.Hosts)}
}

// answersAlike reports whether the questions of a load would get the same answers now.
func (p *peers) answersAlike(earlier []wire.Answer) bool {
	return !slices.ContainsFunc(earlier, func(a wire.Answer) bool { return !slices.Equal(a.Values, p.answer(a.Question).Values) })
}

// answerHost is answer for a question that a host has sent. It gets only what its files name.
func (p *peers) answerHost(q wire.Question, r *wire.Request, pack *site.Pack, found *inspection) wire.Answer {
	isMentioned := found.findMentioned(r, pack)
	mentions := func(text string) bool { return found.NeedsHost || isMentioned(text) }
	isOwn := slices.Equal(q.Hosts, []string{r.Inventory.Name})
	isAboutHost := q.Name == "" || q.Name == manifests.InventoryAddress || q.Name == "group_names" || strings.HasPrefix(q.Name, "inventory_hostname") || loginName().MatchString(q.Name)
	isAboutHost = isAboutHost || strings.HasPrefix(q.Name, outside.FactVariable)       // the file has only facts that hosts read
	isAboutHost = isAboutHost || q.Name == "playbook_dir" && mentions("inventory_dir") // a lookup finds its file by both
	if (isOwn || slices.ContainsFunc([]string{"inventory", "groups", "hostvars"}, mentions)) && (isAboutHost || mentions(q.Name)) {
		return p.answer(q)
	}
	if strings.HasPrefix(q.Name, "ansible_") { // a fact with a computed name, such as that of an interface
		if a := p.answer(q); !slices.ContainsFunc(a.Values, isSet) {
			return a
		}
	}
	refusal := manifests.InventoryValue{Problem: "no file of the manifest names " + q.Name + ", so the hosts do not get it"}
	return wire.Answer{Question: q, Values: slices.Repeat([]manifests.InventoryValue{refusal}, len(q.Hosts))}
}

func isSet(v manifests.InventoryValue) bool { return v != manifests.InventoryValue{} }

// stopHidden stops the hosts whose login an encrypted file of Ansible's variables would change.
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
