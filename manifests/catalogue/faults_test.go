package catalogue

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"maps"
	"testing"
)

func TestFaultAffectsEarlierVersions(t *testing.T) {
	for version, want := range map[string]bool{
		"0.5.0": true, "0.11.0": true, "v0.11.3": true, "0.11.0-rc1": true,
		"0.12.0": false, "0.12.0-dev": false, "0.100.0": false, "1.0.0": false, "": false, "devel": false,
	} {
		if got := (Fault{FixedIn: "0.12.0"}).Affects(version); got != want {
			t.Errorf("Affects(%q) = %v", version, got)
		}
	}
}

// An update records no new version for an unchanged role, so its copies would stay unmet.
func TestFaultyReleasesDifferFromTheCatalogue(t *testing.T) {
	names, _ := fs.Glob(released, "released/*.zip")
	for _, name := range names {
		data, _ := released.ReadFile(name)
		files, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		version := name[len("released/"):]
		for role, fault := range Faults {
			if fault.Affects(version) && maps.Equal(readRole(files, role), readRole(Files(), role)) {
				t.Errorf("%s is the same as in %s", role, version)
			}
		}
	}
}

// readRole returns the content of each file of a role, by path.
func readRole(files fs.FS, role string) map[string]string {
	contents := map[string]string{}
	_ = fs.WalkDir(files, role, func(path string, _ fs.DirEntry, _ error) error { // an early release lacks the role
		if data, err := fs.ReadFile(files, path); err == nil {
			contents[path] = string(data)
		}
		return nil
	})
	return contents
}
