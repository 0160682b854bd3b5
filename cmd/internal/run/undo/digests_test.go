package undo

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/manifests"
)

// digests.json has the digests that 0.8.0 computes, so never update it. With another encoding, an upgrade would look like
// an edit, and end stored holds.
func TestDigestsAreAsReleased(t *testing.T) {
	noHosts := func(manifests.Source, *manifests.Inputs) *exit.Refusal { return nil }
	l := project.Load(t.Context(), "testdata/digests/settle.yaml", project.LoadOptions{Mode: mode.Validate, SupplyHosts: noHosts})
	if l.Failure != nil {
		t.Fatal(l.Failure, l.Problems)
	}
	got, err := json.MarshalIndent(NewDigester([]byte("a fixed key")).digest(l.Whole, l.Whole.ListIDs(), true), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile("testdata/digests/digests.json")
	if err != nil {
		t.Fatal(err)
	}
	if string(got)+"\n" != string(want) {
		t.Errorf("the digests differ from digests.json:\n%s", got)
	}
}
