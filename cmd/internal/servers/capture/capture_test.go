package capture

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestAddInclude(t *testing.T) {
	for _, marked := range []string{ // what is added stands between « and »
		"name:   a # mine\n«include:\n  - n.yaml\n»resources: []\n",
		"\ufeffname: a\r\ninclude:\r\n- a.yaml # first\r\n«- n.yaml\r\n»\r\n# next\r\nresources: []\r\n",
		"include:\n    - file: a.yaml\n      vars: {a: 1}«\n    - n.yaml\n»",
		"include: [a.yaml«, n.yaml»] # all\n",
		"include: [«n.yaml»]\n",
		"include: «[»a.yaml«, n.yaml]» # one\n",
		"name: a\n«include:\n  - n.yaml\n»",
	} {
		got, _ := addInclude(model.Pattern(`«[^»]*»`)().ReplaceAllString(marked, ""), "n.yaml")
		if got != strings.NewReplacer("«", "", "»", "").Replace(marked) {
			t.Errorf("got %q, want %q", got, marked)
		}
	}
	for _, text := range []string{"- file: []\n", `{"resources": []}`} {
		got, ok := addInclude(text, "n.yaml")
		if ok {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestAFailedCaptureLeavesNothing(t *testing.T) {
	const manifest = "resources: []\n"
	draft := func(name string) model.Draft {
		return model.Draft{Type: "file", Name: name, For: "file#" + name, Content: &model.Content{}}
	}
	for want, c := range map[string]model.Capture{
		"no clean absolute path": {Drafts: []model.Draft{draft("/etc/a"), draft("/../types/x")}},
		"would not load":         {Drafts: []model.Draft{draft("/etc/a")}},
		"not below files/":       {Edits: []model.HandEdit{{Source: "settle.yaml"}}},
	} {
		p := &Project{Manifest: filepath.Join(t.TempDir(), "settle.yaml"), IsRemote: true}
		p.Validate = func() error {
			text, _ := os.ReadFile(p.Manifest)
			if string(text) != manifest {
				return errors.New("it has changed")
			}
			return nil
		}
		setup := os.WriteFile(p.Manifest, []byte(manifest), 0o644)
		written, err := p.Write(t.Context(), &c)
		entries, _ := os.ReadDir(p.path("."))
		if setup != nil || !strings.Contains(fmt.Sprint(err, written.LeftOut), want) || len(entries) != 1 || p.Validate() != nil {
			t.Errorf("%s: got %v, %v, %v and the files %v", want, setup, err, written.LeftOut, entries)
		}
	}
}

func TestIgnoreKeepsWhatAPersonWrote(t *testing.T) {
	p := &Project{Manifest: filepath.Join(t.TempDir(), "settle.yaml")}
	setup := errors.Join(os.Mkdir(p.path("captured"), 0o755), os.WriteFile(p.path(ignoreFile), []byte("\ufeff# ours\r\n user#eve # leaves\r\n/opt/a b"), 0o644))
	_, err := p.Ignore([]string{"user#eve", "/etc/x*"})
	got, _ := p.ReadIgnored()
	if setup != nil || err != nil || !slices.Equal(got, []string{"user#eve", "/opt/a b", "/etc/x*"}) {
		t.Errorf("got %q, %v, %v", got, setup, err)
	}
}

func TestACaptureOfOnlyDataStartsAProject(t *testing.T) {
	p := &Project{Manifest: filepath.Join(t.TempDir(), "settle.yaml"), Own: true}
	if _, err := p.Write(t.Context(), &model.Capture{}); err != nil || !p.IsNew() {
		t.Fatalf("a capture of nothing starts a project, or fails: %v", err)
	}
	data := []model.Remark{{ID: "/etc/letsencrypt", Reason: "certbot rewrites it"}}
	if _, err := p.Write(t.Context(), &model.Capture{Data: data}); err != nil {
		t.Fatal(err)
	}
	if notes, _ := os.ReadFile(p.path("captured/NOTES.md")); p.IsNew() || !strings.Contains(string(notes), data[0].ID) {
		t.Errorf("the manifest is missing, or the notes lack the data:\n%s", notes)
	}
}
