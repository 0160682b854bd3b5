package pkg

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
)

// memory is the last state of a resource. It only saves questions: without it, settle asks
// the package manager again, or downloads the source again.
type memory struct {
	Marks  string            `json:"marks,omitempty"`  // sum of the marks when the packages were last seen to be manual
	Suites map[string]string `json:"suites,omitempty"` // by NAME/SUITE, the version that satisfied it
	Source sourcePackage     `json:"source,omitzero"`
}

// sourcePackage is the package in the file that has a checksum.
type sourcePackage struct {
	Checksum string `json:"checksum"`
	Name     string `json:"name"`
	Arch     string `json:"arch"`
	Version  string `json:"version"`
}

func parseMemory(lastState string) (m memory) {
	if lastState != "" {
		_ = json.Unmarshal([]byte(lastState), &m) // what cannot be read is not known
	}
	return m
}

// String returns the last state, "" when there is nothing to remember.
func (m memory) String() string {
	if m.Marks == "" && len(m.Suites) == 0 && m.Source == (sourcePackage{}) {
		return ""
	}
	text, _ := json.Marshal(m) // strings only
	return string(text)
}

// sumMarks returns the value of memory.Marks for a stamp of the marks and the declared names.
func sumMarks(stamp string, names []string) string {
	sum := sha256.Sum256(fmt.Append(nil, stamp, names))
	return fmt.Sprintf("%x", sum[:8])
}
