package payload

import (
	"bytes"
	"context"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/providers/facts"
)

// findMentioned returns a function that reports whether a string occurs in the files or variables sent to a host.
func (f *inspection) findMentioned(r *wire.Request, pack *site.Pack) func(text string) bool {
	texts := f.listJinja()
	for _, file := range r.VarFiles {
		texts = append(texts, file.Bytes)
	}
	return func(text string) bool {
		return pack.Mentions(text) || slices.ContainsFunc(texts, func(file []byte) bool { return bytes.Contains(file, []byte(text)) })
	}
}

// listAnsibleFacts returns the Ansible facts that the host's files mention. Only these are gathered, because some facts are
// slow.
func listAnsibleFacts(isMentioned func(text string) bool) []string {
	if !isMentioned("ansible_") {
		return nil
	}
	prefix := "ansible_"
	if isMentioned("ansible_facts") {
		prefix = ""
	}
	return slices.DeleteFunc(facts.ListForAnsible(), func(name string) bool {
		isNamed := isMentioned(prefix+name) || name == "fqdn" && isMentioned(prefix+"domain")
		return !isNamed
	})
}

// giveFacts makes a load use the host's facts instead of the local machine's.
func (f *inspection) giveFacts(in *manifests.Inputs, machine *wire.Machine) {
	in.Host = func() (all map[string]any, err error) {
		err = yaml.Unmarshal(machine.Facts, &all) // encoding/json would turn integers into floats
		if err == nil && machine.NewName != "" {
			all["hostname"], all["fqdn"] = machine.NewName, machine.NewName
		}
		f.hostname, _ = all["hostname"].(string)
		return all, err
	}
	in.AnsibleFact = func(name string) any {
		if name == "fqdn" && machine.NewName != "" {
			return machine.NewName
		}
		fact, isKnown := machine.Ansible[name]
		f.lacksFact = f.lacksFact || !isKnown && slices.Contains(facts.ListForAnsible(), name)
		return fact.Answer()
	}
}

// mayDiffer reports whether the manifest may load differently on the host, because the local load lacked data or the run
// changes the hostname.
func (f *inspection) mayDiffer() bool {
	return f.lacksData() || f.findNewName() != ""
}

// lacksData reports whether the local load lacked a value, a file or a fact that the host has.
func (f *inspection) lacksData() bool { return f.Incomplete || f.NeedsHost || f.lacksFact }

// findNewName returns the new hostname if the manifest changes it, or "". The host then reloads the manifest with that
// name.
func (f *inspection) findNewName() string {
	if f.hostname == "" || f.Manifest == nil {
		return ""
	}
	r := project.FindHostname(f.Manifest)
	if r == nil || r.Name == f.hostname {
		return ""
	}
	return r.Name
}

// followRename reloads the manifest with the host's new hostname, and returns the result if it uses the same encrypted
// values. Otherwise it returns found and machine unchanged.
func (p *Payload) followRename(ctx context.Context, h *hosts.Host, found *inspection, machine *wire.Machine) (*inspection, *wire.Machine) {
	renamed := *machine
	renamed.NewName = found.findNewName()
	if renamed.NewName == "" {
		return found, machine
	}
	next, err := p.inspector.inspect(ctx, h, &renamed, p.keys)
	isSame := func(a, b outside.Encrypted) bool {
		return a.Name == b.Name && a.Use == b.Use && bytes.Equal(a.Data, b.Data)
	}
	if err != nil || !slices.EqualFunc(found.Encrypted, next.Encrypted, isSame) {
		return found, machine
	}
	return next, &renamed
}
