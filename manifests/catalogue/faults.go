package catalogue

import (
	"fmt"
	"slices"
	"strings"
)

// Fault is a defect of a role's earlier copies that can lose or leak data. An instance of such a copy is unmet.
type Fault struct {
	FixedIn string // the first release without the defect
	Effect  string // completes "this copy …"
}

// Faults maps a role to its latest fault. The role must differ from its last faulty release, or
// `settle type update` records no new version.
var Faults = map[string]Fault{
	"app":         {"0.12.0", "lets a renamed application start without its data"},
	"app_version": {"0.12.0", "lets every user read the secrets that a build stores"},
	"backup":      {"0.12.0", "can report a backup as complete that lacks a database or has a corrupt one"},
	"job":         {"0.12.0", "lets every user read the secrets in a command"},
	"php":         {"0.12.0", "runs uploaded scripts"},
	"postgres":    {"0.12.0", "lets a renamed database start without its data"},
}

// Affects reports whether a copy made by the given version of settle has the fault. It is false for an unknown version.
func (f Fault) Affects(version string) bool {
	made := parseVersion(version)
	return made != nil && slices.Compare(made, parseVersion(f.FixedIn)) < 0
}

// parseVersion returns the three numbers at the start of a version, or nil.
func parseVersion(version string) []int {
	var major, minor, patch int
	if _, err := fmt.Sscanf(strings.TrimPrefix(version, "v"), "%d.%d.%d", &major, &minor, &patch); err != nil {
		return nil
	}
	return []int{major, minor, patch}
}
