package inputs

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// The state of settle 0.10 lacks the directory of the outputs, and a file of the same name may lie beside the manifest.
func TestListOutputsNeedsTheirDirectory(t *testing.T) {
	m, key := &Memory{Dir: t.TempDir()}, []byte("key")
	web := filepath.Join(m.Dir, "web")
	if err := os.Mkdir(web, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{m.Dir, web} {
		if err := os.WriteFile(filepath.Join(dir, "index.html"), []byte("same"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	found, err := m.Find(t.Context(), Query{ID: "exec#page", Dir: web, Patterns: []string{"index.html"}, Key: key, AreOutputs: true})
	if err != nil {
		t.Fatal(err)
	}
	found.Remember()
	if got, want := m.ListOutputs(t.Context(), "exec#page", key), filepath.Join(web, "index.html"); !slices.Equal(got, []string{want}) {
		t.Errorf("got %q, want %q", got, want)
	}
	delete(m.lists, "exec#page"+dirSuffix)
	if got := m.ListOutputs(t.Context(), "exec#page", key); got != nil {
		t.Errorf("without a directory: got %q, want nothing", got)
	}
}
