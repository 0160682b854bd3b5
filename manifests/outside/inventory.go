package outside

// Inventory describes the hosts of a run from the viewpoint of one host.
type Inventory struct {
	Name     string   // name of this host
	Names    []string // variables that the inventory sets for this host
	IsListed bool     // the host comes from an inventory file or a fleet, not just from a name
	// GroupNames lists all groups, including those that this host is not in. It is nil if the groups are unknown.
	GroupNames []string

	// Groups returns the groups, starting with "all", or nil if they are unknown.
	Groups func() []Group
	// Values returns the named variable for each of the hosts. Ansible's built-in variables, such as inventory_hostname and
	// ansible_user, are available too.
	Values func(name string, hosts []string) []HostValue
	// Env implements lookup('env', …) while ssh connection settings are rendered. It is nil otherwise.
	Env func(name string) (text string, isSet bool)
	// ReadShared reads a file below Dir for a lookup, while an inventory value is rendered for other hosts. It is nil
	// otherwise.
	ReadShared func(path string) ([]byte, error)
	Dir        string // absolute directory of the manifest

	ClosedVaults []string // this host's vault files that no password could decrypt

	HasGroups bool              // the inventory has other hosts, or puts this host in a group
	FactsFile string            // path of the file of gathered facts; "" without an inventory file
	Gathered  map[string]string // this host's own facts from FactsFile, as JSON
	IsPreview bool              // loading on behalf of the host, so Gathered overrides local facts
}

// Group is an inventory group. Hosts includes the hosts of its child groups.
type Group struct {
	Name  string   `json:"name"`
	Hosts []string `json:"hosts"`
}

// HostValue is the value of an inventory variable for one host. YAML and Problem are both empty if it is not set.
type HostValue struct {
	YAML    string `json:"yaml"`    // the fully rendered value
	Problem string `json:"problem"` // why the value is unknown
	// IsClosed is true if no readable file sets the variable, and Problem is about an encrypted file without a key.
	IsClosed bool `json:"closed,omitempty"`

	// Native is the value under ansible-core 2.19, if it differs and the manifest has no `ansible` key.
	Native       string `json:"native,omitempty"`
	HasOtherText bool   `json:"other_text,omitempty"` // Native differs by more than 8 versus "8"
}
