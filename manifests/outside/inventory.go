package outside

// Inventory is the hosts of a run, as one of them sees them.
type Inventory struct {
	Name     string   // of this host
	Names    []string // the variables that the inventory sets for it
	IsListed bool     // a file of hosts or a fleet has placed the host, and not its name alone
	// GroupNames are those of all groups, also of those without this host. It is nil where they are not known.
	GroupNames []string

	// Groups returns the groups, of which the first is all. It returns nil when they are not known.
	Groups func() []Group
	// Values returns a variable of each of some hosts. Ansible's names for a host and its login are among the variables.
	Values func(name string, hosts []string) []HostValue
	// Env reads the environment for a value that is rendered for a login. It is nil for all other uses.
	Env func(name string) (text string, isSet bool)
	// ReadShared reads a file below Dir for a lookup in a value that is rendered for other hosts. It is nil for all other uses.
	ReadShared func(path string) ([]byte, error)
	Dir        string // of the manifest; absolute

	ClosedVaults []string // the files of this host that no password has opened

	HasGroups bool              // the groups differ from those of a machine on its own
	FactsFile string            // holds the facts that Values returns under FactVariable; "" without a file of hosts
	Gathered  map[string]string // the values that this file has for the host itself, as JSON
	IsPreview bool              // this machine only stands in for the host, so Gathered wins over its facts
}

// Group is a group with the hosts in it and in its children.
type Group struct {
	Name  string   `json:"name"`
	Hosts []string `json:"hosts"`
}

// HostValue is a variable of one host. Both fields are empty when the host does not have it.
type HostValue struct {
	YAML    string `json:"yaml"`    // in which nothing is left to render
	Problem string `json:"problem"` // why it is not known
	// IsClosed says that no readable file has the variable, and that the problem is a file for which there is no key.
	IsClosed bool `json:"closed,omitempty"`

	// Native is the value under the rules of ansible-core 2.19, if it differs and the manifest has no key ansible.
	Native       string `json:"native,omitempty"`
	HasOtherText bool   `json:"other_text,omitempty"` // Native differs in more than the quotes of numbers
}
