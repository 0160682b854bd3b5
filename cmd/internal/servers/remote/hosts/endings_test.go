package hosts

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
)

// makeDirectory returns a temporary directory with the given files, which are executable.
func makeDirectory(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

const yamlInventory = "# ours\nweb:\n  hosts: {a: }\n"

func TestEndingsInDirectory(t *testing.T) {
	t.Parallel()
	const skips, reads = "settle skips", "Ansible would skip"
	for _, tt := range []struct{ name, text, note string }{
		{"hosts.yml.old", yamlInventory, skips},
		{"hosts.example", yamlInventory, skips},
		{"hosts.sample", "- a\n", skips},
		{"hosts.json.dist", `{"hosts": ["a"]}`, skips},
		{"eu/hosts.disabled", yamlInventory, skips},
		{"quoted.yml.off", "'web':\n  hosts: {a: }\n", skips},
		{"hosts.j2", "{% for h in hosts %}\n", skips},
		{"hosts.prod", yamlInventory, reads},
		{"hosts.old.yml", yamlInventory, ""},
		{"old", yamlInventory, ""},
		{"eu.old/hosts.yml", yamlInventory, ""},
		{"hosts.configured", yamlInventory, ""},
		{"ini.old", "[web]\na\n", ""},
		{"list.prod", "a\nb\n", ""},
		{"script.off", "#!/bin/sh\n{ echo '{}'; }\n", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			dir := makeDirectory(t, map[string]string{"main.yml": yamlInventory, tt.name: tt.text})
			d, err := ScanDirectory(dir, ansiblecfg.Config{YAMLEndings: []string{".configured"}})
			if err != nil {
				t.Fatal(err)
			}
			path, isSkipped := filepath.Join(dir, tt.name), tt.note == skips
			if slices.Contains(d.Files, path) == isSkipped || slices.Contains(d.Skipped, path) != isSkipped {
				t.Errorf("read %q, skipped %q", d.Files, d.Skipped)
			}
			if got := d.Notes.Error(); (got == "") != (tt.note == "") || !strings.Contains(got, tt.note) {
				t.Errorf("got the notes %q, want %q", got, tt.note)
			}
		})
	}
}

func TestSkippedFileIsNoInventory(t *testing.T) {
	t.Parallel()
	dir := makeDirectory(t, map[string]string{"hosts.ini": "a\n", "hosts.yml.example": yamlInventory})
	if d, err := ScanDirectory(dir, ansiblecfg.Config{}); err != nil || len(d.Files) != 1 {
		t.Errorf("beside an INI file: %q, %v", d.Files, err)
	}
	dir = makeDirectory(t, map[string]string{"hosts.yml.example": yamlInventory})
	if _, err := ScanDirectory(dir, ansiblecfg.Config{}); err == nil || !strings.Contains(err.Error(), "hosts.yml.example: settle skips") {
		t.Errorf("alone: %v", err)
	}
}

func TestOldCopiesOfVariablesAreNotRead(t *testing.T) {
	t.Parallel()
	dir := makeDirectory(t, map[string]string{"web.yml.old": "a: 1", "db/main.yml": "a: 1", "db/main.yml.old": "a: 2", "db/more.old/main.yml": "a: 3"})
	files := openVarsFiles(dir, nil)
	if web, db := files.find("web"), files.find("db"); len(web) != 0 || len(db) != 1 {
		t.Errorf("web has %d files and db %d, want 0 and 1", len(web), len(db))
	}
}
