package wire

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// Inventory is the inventory data that is sent to a host up front. The host requests the rest with a Question.
type Inventory struct {
	Name       string   `json:"name"`
	Names      []string `json:"names"`       // names of the host's variables
	IsListed   bool     `json:"listed"`      // the hosts come from an inventory file, not --ssh
	GroupNames []string `json:"group_names"` // all groups in the inventory
	Answers    []Answer `json:"answers"`     // answers to the queries that the controller predicted

	ClosedVaults []string `json:"closed_vaults,omitempty"` // the host's vault files that were not decrypted

	Managed outside.Managed `json:"managed,omitzero"` // ansible_managed from the controller's ansible.cfg

	// See manifests.Inventory for these fields.
	HasGroups bool              `json:"has_groups,omitempty"`
	FactsFile string            `json:"facts_file,omitempty"`
	Gathered  map[string]string `json:"gathered,omitempty"`
}

// Question is a query from a host to the controller. The fields that are set select the query:
//   - Name: the value of that variable for each of Hosts
//   - Commit: whether the controller's checkout contains the commit
//   - Mark: whether Hosts[0] is a different machine than the one with this fingerprint
//   - Edit: a file with uncommitted changes
//   - Inputs: the digests of the commands' inputs in the controller's checkout
//   - none: the inventory's groups
type Question struct {
	Name   string   `json:"name"`
	Hosts  []string `json:"hosts"`
	Commit string   `json:"commit,omitempty"`
	Mark   string   `json:"mark,omitempty"` // see Machine.Mark
	State  State    `json:"state,omitzero"` // with Mark: the state to read Answer.Names from
	Edit   bool     `json:"edit,omitempty"`
	Inputs bool     `json:"inputs,omitempty"`
}

// Answer is the answer to a Question.
type Answer struct {
	Question
	Groups []manifests.InventoryGroup `json:"groups,omitempty"`
	Values []manifests.InventoryValue `json:"values,omitempty"`

	HasCommit   model.Certainty `json:"has_commit,omitempty"`
	IsElsewhere bool            `json:"elsewhere,omitempty"`
	Names       []string        `json:"names,omitempty"` // see Machine.Names
	Edited      checkout.Edit   `json:"edited,omitzero"`

	InputSums checkout.Sums `json:"input_sums,omitzero"`
}

// Open returns an inventory that calls ask for missing data, and caches the answers. It is not safe for concurrent use.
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
