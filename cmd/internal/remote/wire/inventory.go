package wire

import (
	"slices"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// Inventory is the part of the inventory that a host gets without a question.
type Inventory struct {
	Name       string   `json:"name"`
	Names      []string `json:"names"`       // of its variables
	IsListed   bool     `json:"listed"`      // a file lists the hosts, and not --ssh
	GroupNames []string `json:"group_names"` // of all groups
	Answers    []Answer `json:"answers"`     // to the questions that the operator has foreseen

	ClosedVaults []string `json:"closed_vaults,omitempty"` // its files that no password has opened

	Managed outside.Managed `json:"managed,omitzero"` // of the operator's ansible.cfg

	// These are as in manifests.Inventory.
	HasGroups bool              `json:"has_groups,omitempty"`
	FactsFile string            `json:"facts_file,omitempty"`
	Gathered  map[string]string `json:"gathered,omitempty"`
}

// Question asks for a variable of some hosts, or without a name for the groups. With Commit it asks whether the checkout has that.
// With Mark it asks whether the first of Hosts is another machine than that with the mark. With Edit it asks for an edit that is not committed.
type Question struct {
	Name   string   `json:"name"`
	Hosts  []string `json:"hosts"`
	Commit string   `json:"commit,omitempty"`
	Mark   string   `json:"mark,omitempty"` // as in Machine
	State  State    `json:"state,omitzero"` // beside Mark, as in Order
	Edit   bool     `json:"edit,omitempty"`
}

// Answer is the answer to a Question.
type Answer struct {
	Question
	Groups []manifests.InventoryGroup `json:"groups,omitempty"`
	Values []manifests.InventoryValue `json:"values,omitempty"`

	HasCommit   model.Certainty `json:"has_commit,omitempty"`
	IsElsewhere bool            `json:"elsewhere,omitempty"`
	Names       []string        `json:"names,omitempty"` // as in Machine
	EditedFile  string          `json:"edited_file,omitempty"`
}

// Open returns the inventory for the loads of one goroutine at a time. It asks each question once.
func (inv Inventory) Open(ask func(Question) Answer) *manifests.Inventory {
	var groups []manifests.InventoryGroup
	known := map[[2]string]manifests.InventoryValue{}
	learn := func(a Answer) {
		if a.Groups != nil {
			groups = a.Groups
		}
		for i, v := range a.Values[:min(len(a.Values), len(a.Hosts))] {
			known[[2]string{a.Name, a.Hosts[i]}] = v
		}
	}
	for _, a := range inv.Answers {
		learn(a)
	}
	return &manifests.Inventory{
		Name: inv.Name, Names: inv.Names, IsListed: inv.IsListed, GroupNames: inv.GroupNames, ClosedVaults: inv.ClosedVaults,
		HasGroups: inv.HasGroups, FactsFile: inv.FactsFile, Gathered: inv.Gathered,
		Groups: func() []manifests.InventoryGroup {
			if groups == nil {
				learn(ask(Question{}))
			}
			return groups
		},
		Values: func(name string, hosts []string) (values []manifests.InventoryValue) {
			missing := slices.DeleteFunc(slices.Clone(hosts), func(host string) bool {
				_, ok := known[[2]string{name, host}]
				return ok
			})
			if len(missing) > 0 {
				learn(ask(Question{Name: name, Hosts: missing}))
			}
			for _, host := range hosts {
				v, ok := known[[2]string{name, host}]
				if !ok {
					v.Problem = "your machine did not send " + name + " of " + host
				}
				values = append(values, v)
			}
			return values
		},
	}
}
