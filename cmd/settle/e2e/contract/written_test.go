//go:build linux

package contract_test

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/exit"
)

// The written sequences have the outcomes of the release, except for the lines in .ci/corrected.
func TestWrittenSequencesEndAsWithTheRelease(t *testing.T) {
	if *release == "" {
		t.Skip("needs -release")
	}
	corrected, err := os.ReadFile("../../../../.ci/corrected")
	if err != nil {
		t.Fatal(err)
	}
	listed := strings.Split(string(corrected), "\n")
	for _, s := range readSequences(t) {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			var unlisted []string
			for i, d := range compareSequence(t, s.withWholeManifests()) {
				if code := d.release["apply exit"]; !slices.Contains([]string{fmt.Sprint(exit.OK), fmt.Sprint(exit.Failed), fmt.Sprint(exit.Pending)}, code) {
					t.Fatalf("the release refuses step %d with exit %s, so there is nothing to compare", i+1, code)
				}
				for _, line := range d.listLines() {
					line = fmt.Sprintf("%s step %d %s", s.Name, i+1, line)
					if !slices.Contains(listed, line) {
						unlisted = append(unlisted, line)
					}
				}
			}
			if len(unlisted) > 0 {
				t.Errorf("-release +tree; list a corrected result in .ci/corrected:\n%s", strings.Join(unlisted, "\n"))
			}
		})
	}
}

func readSequences(t *testing.T) (all []sequence) {
	t.Helper()
	text, err := os.ReadFile("../../../../testdata/releases/sequences.yaml")
	if err != nil {
		t.Fatal(err)
	}
	d := yaml.NewDecoder(bytes.NewReader(text))
	d.KnownFields(true)
	if err := d.Decode(&all); err != nil {
		t.Fatal(err)
	}
	return all
}

// withWholeManifests gives each step a manifest with a name. A step without a manifest gets the previous step's.
func (s sequence) withWholeManifests() sequence {
	manifest := ""
	s.Steps = slices.Clone(s.Steps)
	for i := range s.Steps {
		if s.Steps[i].Manifest != "" {
			manifest = s.Steps[i].Manifest
		}
		s.Steps[i].Manifest = "name: written\n" + manifest
	}
	return s
}
