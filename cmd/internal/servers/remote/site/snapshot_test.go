package site

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
)

// openSite writes files, whose names are relative to the manifest's directory, and opens that directory.
func openSite(t *testing.T, files map[string]string) *Site {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "repo", "site")
	writeFile(t, filepath.Join(dir, "settle.yaml"), "")
	for name, content := range files {
		writeFile(t, filepath.Join(dir, name), content)
	}
	s, err := Open(t.Context(), dir, Options{ReadInventory: func(string, bool) ([]string, bool) { return nil, false }})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// send packs the named files, unpacks and verifies them as a host does, and returns the manifest's directory there.
func send(t *testing.T, s *Site, names ...string) string {
	t.Helper()
	var needs Needs
	for _, name := range names {
		needs.Named = append(needs.Named, s.path(name))
	}
	p, err := s.Pack(t.Context(), needs, "site")
	if err != nil {
		t.Fatal(err)
	}
	data, err := p.Data()
	if err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	if err := bundle.Extract(data.Reader(), root, "", Limits); err != nil {
		t.Fatal(err)
	}
	var entries []bundle.Entry
	for _, e := range p.Entries {
		entries = append(entries, bundle.Entry{Name: e.Name, Type: e.Type})
	}
	var archive bytes.Buffer
	if err := bundle.WriteTar(root, entries, &archive, Limits); err != nil || Digest(archive.Bytes()) != p.Digest {
		t.Fatalf("the unpacked files do not have the pack's digest: %v", err)
	}
	return bundle.Entrance(root.Name())
}

func TestLaterPackHasTheSameFiles(t *testing.T) {
	const web = "../dist/web"
	rewrite := func(t *testing.T, s *Site) { t.Helper(); writeFile(t, s.path(web), "second build") }
	remove := func(t *testing.T, s *Site) {
		t.Helper()
		if err := os.RemoveAll(s.path("../dist")); err != nil {
			t.Fatal(err)
		}
	}
	add := func(t *testing.T, s *Site) { t.Helper(); writeFile(t, s.path("../dist/new"), "new") }
	for _, tt := range []struct {
		name, shared, own string
		edit              func(*testing.T, *Site)
	}{
		{"rewritten file", web, "../own", rewrite},
		{"removed file", web, "../own", remove},
		{"rewritten file in a directory", "../dist", "../own", rewrite},
		{"removed directory", "../dist", "../own", remove},
		{"new file in a directory", "../dist", "../own", add},
		{"file with another name in the second pack", web, "../../own", rewrite},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := openSite(t, map[string]string{web: "first build", tt.own: "own"})
			send(t, s, tt.shared)
			tt.edit(t, s)
			dir := send(t, s, tt.shared, tt.own)
			if got, err := os.ReadFile(filepath.Join(dir, web)); string(got) != "first build" {
				t.Errorf("the second host gets %q: %v", got, err)
			}
			if got, err := os.ReadDir(filepath.Join(dir, "../dist")); len(got) != 1 {
				t.Errorf("the second host gets the files %v: %v", got, err)
			}
		})
	}
}

func TestPacksShareStorage(t *testing.T) {
	build := make([]byte, 5<<20) // more than a spool keeps in memory
	_, _ = rand.NewChaCha8([32]byte{}).Read(build)
	s := openSite(t, map[string]string{"../web": string(build), "../a": "a", "../b": "b", "../c": ""})
	for _, own := range []string{"../a", "../b", "../c"} {
		send(t, s, own, "../web")
	}
	if stored := s.snapshot.plain.Size() + s.snapshot.packed.Size(); stored > int64(len(build))*21/10 {
		t.Errorf("three packs with a file of %d bytes take %d bytes", len(build), stored)
	}
}

func TestLimitCountsFilesOfEarlierPacks(t *testing.T) {
	limits := Limits
	t.Cleanup(func() { Limits = limits })
	Limits.Unpacked = 100
	s := openSite(t, map[string]string{"../a": strings.Repeat("a", 60), "../b": strings.Repeat("b", 60)})
	send(t, s, "../a")
	_, err := s.Pack(t.Context(), Needs{Named: []string{s.path("../a"), s.path("../b")}}, "site")
	if err == nil || !strings.Contains(err.Error(), "b: a bundle holds at most 100 bytes") {
		t.Errorf("the error is %v", err)
	}
}
