package pkg

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
)

// memory is the state that a package resource stores between runs. It is only a cache: without it, settle queries the
// package manager or downloads `source` again.
type memory struct {
	Marks  string            `json:"marks,omitempty"`  // sumMarks from when all packages were marked manual
	Suites map[string]string `json:"suites,omitempty"` // NAME/SUITE to the version that satisfied it
	Source sourcePackage     `json:"source,omitzero"`
}

// sourcePackage identifies the package in the `source` file with the given checksum.
type sourcePackage struct {
	Checksum string `json:"checksum"`
	Name     string `json:"name"`
	Arch     string `json:"arch"`
	Version  string `json:"version"`
}

func parseMemory(lastState string) (m memory) {
	if lastState != "" {
		_ = json.Unmarshal([]byte(lastState), &m) // treat invalid state as empty
	}
	return m
}

// String encodes m for storage. It returns "" if m is empty.
func (m memory) String() string {
	if m.Marks == "" && len(m.Suites) == 0 && m.Source == (sourcePackage{}) {
		return ""
	}
	text, _ := json.Marshal(m) // cannot fail for this type
	return string(text)
}

// sumMarks hashes the Manager.MarksStamp value and the declared package names, for memory.Marks.
func sumMarks(stamp string, names []string) string {
	sum := sha256.Sum256(fmt.Append(nil, stamp, names))
	return fmt.Sprintf("%x", sum[:8])
}
