//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

func readReference(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("docs", "fleet-reference.md"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A flag stands in the section of its command, or among the common ones.
func TestTheReferenceHasEveryCommandAndFlag(t *testing.T) {
	t.Parallel()
	text := readReference(t)
	section := func(heading string) string {
		_, rest, found := strings.Cut(text, "\n### "+heading+"\n")
		if !found {
			t.Errorf("there is no section %s", heading)
		}
		body, _, _ := strings.Cut(rest, "\n#")
		return body
	}
	k, err := kong.New(&grammar{}, kong.Vars{"selector": ""})
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range k.Model.Children {
		known := section(command.Name) + section("Common flags")
		for _, node := range append(command.Children, command) {
			if node != command && !strings.Contains(known, node.Name) {
				t.Errorf("%s %s is missing", command.Name, node.Name)
			}
			for _, flag := range node.Flags {
				if !strings.Contains(known, "--"+flag.Name+" ") && !strings.Contains(known, "--"+flag.Name+"`") {
					t.Errorf("%s --%s is missing", node.Name, flag.Name)
				}
			}
		}
	}
}

func TestPageReference(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	typePage(t, "fleet-reference.md", 5)
}

func TestTheManifestOfAnUpgradeCanBePacked(t *testing.T) {
	t.Parallel()
	_, rest, _ := strings.Cut(readReference(t), "```yaml\n")
	manifest, _, _ := strings.Cut(rest, "```")
	w := &world{t: t, dir: t.TempDir()}
	w.write("site/settle.yaml", manifest)
	w.write("site/bin/settle-fleet", "")
	if err := w.spawn("settle-fleet", "pack", "site").Wait(); err != nil || manifest == "" {
		t.Errorf("%q: %v", manifest, err)
	}
}
