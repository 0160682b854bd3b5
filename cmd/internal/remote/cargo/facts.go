package cargo

import (
	"bytes"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/facts"
)

// isMentioned reports whether a text occurs in the files or the values that a host gets.
func isMentioned(text string, r *wire.Request, pack *site.Pack) bool {
	return pack.Mentions(text) || slices.ContainsFunc(r.VarFiles, func(f manifests.ValueFile) bool { return bytes.Contains(f.Bytes, []byte(text)) })
}

// listAnsibleFacts returns the facts for Jinja that the files of a host name. Some take long to gather.
func listAnsibleFacts(r *wire.Request, pack *site.Pack) []string {
	if !isMentioned("ansible_", r, pack) {
		return nil
	}
	prefix := "ansible_"
	if isMentioned("ansible_facts", r, pack) {
		prefix = ""
	}
	return slices.DeleteFunc(facts.ListForAnsible(), func(name string) bool {
		isNamed := isMentioned(prefix+name, r, pack) || name == "fqdn" && isMentioned(prefix+"domain", r, pack)
		return !isNamed
	})
}

// giveFacts gives a load the facts of a host in place of those of this machine.
func (f *inspection) giveFacts(in *manifests.Inputs, machine *wire.Machine) {
	in.Host = func() (all map[string]any, err error) {
		err = yaml.Unmarshal(machine.Facts, &all) // encoding/json would turn integers into floats
		f.hostname, _ = all["hostname"].(string)
		return all, err
	}
	in.AnsibleFact = func(name string) any {
		fact, isKnown := machine.Ansible[name]
		f.lacksFact = f.lacksFact || !isKnown && slices.Contains(facts.ListForAnsible(), name)
		return fact.Answer()
	}
}

// mayDiffer reports whether a load has lacked something that the host has, or whether the host loads again under a new name.
func (f *inspection) mayDiffer() bool {
	renames := func(r model.Resource) bool {
		return r.Type == "hostname" && r.Off == "" && schedule.RunsProgram(&r) && r.Name != f.hostname
	}
	return f.Incomplete || f.NeedsHost || f.lacksFact || f.hostname != "" && f.Manifest != nil && slices.ContainsFunc(f.Manifest.Resources, renames)
}
