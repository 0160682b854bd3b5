//go:build unix

package file_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// prepareParents runs the shell commands of setup in a new directory, and returns the directory.
func prepareParents(t *testing.T, setup string) string {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", setup)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return dir
}

// listFiles returns a manifest with a file resource for each flow map of properties.
func listFiles(properties ...string) string {
	text := "- file:\n"
	for i, p := range properties {
		text += fmt.Sprintf("    - f%d: {%s}\n", i, p)
	}
	return text
}

// nameParents plans or applies a manifest, one resource at a time. It returns the new parents as "NAME:DIRECTORY".
func nameParents(t *testing.T, dir, yaml string, act engine.Act) string {
	t.Helper()
	m, problems := load(dir, yaml)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	results, err := engine.Run(t.Context(), &model.Plan{Manifest: m}, engine.Options{Act: act, Jobs: 1, Journal: engine.NoJournal{}, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, r := range results {
		if r.Status == model.Failed || len(r.Warnings()) > 0 {
			t.Errorf("%s: %s", r.ID, shown(&r, dir))
		}
		for _, c := range r.Causes {
			if c.Property == "parent" {
				names = append(names, strings.TrimPrefix(r.ID, "file#")+":"+strings.TrimPrefix(c.To, dir+"/"))
			}
		}
	}
	return strings.Join(names, " ")
}

func TestPlanAndApplyNameNewParents(t *testing.T) {
	const deep = "path: a/b/c, parents: true"
	for _, tt := range []struct{ name, setup, manifest, want string }{
		{"a file", "", listFiles(deep), "f0:a f0:a/b"},
		{"a directory", "", listFiles(deep + ", ensure: directory, mode: g+w"), "f0:a f0:a/b"},
		{"a symlink", "", listFiles(deep + ", ensure: link, target: x"), "f0:a f0:a/b"},
		{"a copied tree", "mkdir -p tree/sub", listFiles(deep + ", source: tree, recurse: true"), "f0:a f0:a/b"},
		{"same_parents", "", listFiles("path: a/b/c, same_parents: true"), "f0:a f0:a/b"},
		{"one exists", "mkdir a", listFiles(deep), "f0:a/b"},
		{"all exist", "mkdir -p a/b", listFiles(deep), ""},
		{"behind a symlink", "mkdir real; ln -s real a", listFiles(deep), "f0:a/b"},
		{"an earlier file creates one", "", listFiles("path: a/x, parents: true", deep, "path: a/b/d, parents: true"), "f0:a f1:a/b"},
		{"one is declared", "", listFiles(deep, "path: a, ensure: directory"), "f0:a/b"},
		{"a copied tree creates them", "mkdir -p tree/b", listFiles(deep, "path: a, source: tree, recurse: true"), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := prepareParents(t, tt.setup)
			plan, apply := nameParents(t, dir, tt.manifest, engine.Preview), nameParents(t, dir, tt.manifest, engine.Apply)
			if plan != tt.want || apply != tt.want {
				t.Errorf("the plan names %q and the apply %q, want %q", plan, apply, tt.want)
			}
		})
	}
}

func TestOwnerAndModeOfNewParents(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root to set an owner")
	}
	const (
		owned    = `path: a/b/c, owner: "4321", group: "4322", `
		defaults = "defaults: {file: {same_parents: true}}\nresources:\n"
	)
	for _, tt := range []struct{ name, manifest, want string }{
		{"parents", listFiles(owned + "parents: true"), "0:0 755"},
		{"a file", listFiles(owned + `same_parents: true, mode: "0600"`), "4321:4322 755"},
		{"a symlink", listFiles(owned + "same_parents: true, ensure: link, target: x"), "4321:4322 755"},
		{"a directory", listFiles(owned + `same_parents: true, ensure: directory, mode: "0750"`), "4321:4322 750"},
		{"a copied tree", listFiles(owned + `same_parents: true, source: tree, recurse: true, mode: "0640"`), "4321:4322 750"},
		{"both properties", listFiles(owned + "same_parents: true, parents: true"), "4321:4322 755"},
		{"a default", defaults + listFiles(owned), "4321:4322 755"},
		{"a default and parents", defaults + listFiles(owned+"parents: true"), "0:0 755"},
		{"a default and parents of a directory", defaults + listFiles(owned+"parents: true, ensure: directory"), "4321:4322 755"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := prepareParents(t, "chgrp 0 .; mkdir tree")
			nameParents(t, dir, tt.manifest, engine.Apply)
			for _, parent := range []string{"a", "a/b"} {
				var st syscall.Stat_t
				err := syscall.Lstat(filepath.Join(dir, parent), &st)
				if got := fmt.Sprintf("%d:%d %o", st.Uid, st.Gid, st.Mode&0o7777); err != nil || got != tt.want {
					t.Errorf("%s is %s (%v), want %s", parent, got, err, tt.want)
				}
			}
		})
	}
}

func TestSameParentsIsRefusedForAbsentFile(t *testing.T) {
	_, problems := load(t.TempDir(), listFiles("path: a, ensure: absent, same_parents: true"))
	if got := fmt.Sprint(problems); !strings.Contains(got, "same_parents means nothing with ensure: absent") {
		t.Errorf("got the problems %s", got)
	}
}

func TestNewParentsBehindSymlinkOfUser(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root to set an owner")
	}
	const setup = "mkdir -p home/dotfiles etc srv/git; ln -s %s home/.config; chown -hR 4321 home srv/git"
	for _, tt := range []struct{ name, target, properties, fails string }{
		{"same_parents", "dotfiles", `owner: "4321", same_parents: true`, ""},
		{"parents", "dotfiles", `owner: "4321", parents: true`, "would belong to root; set same_parents: true"},
		{"another owner", "dotfiles", `owner: "4322", same_parents: true`, "not the declared owner"},
		{"into a directory of root", "../etc", `owner: "4321", same_parents: true`, "it is not followed"},
		{"through a directory of root", "../srv", `owner: "4321", parents: true`, ""},
		{"dangling", "../etc/git", `owner: "4321", same_parents: true`, "declare the target as a directory"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := prepareParents(t, fmt.Sprintf(setup, tt.target))
			manifest := listFiles("path: home/.config/git/config, " + tt.properties)
			plan, apply := walk(t, dir, manifest, engine.Preview)[0], walk(t, dir, manifest, engine.Apply)[0]
			for _, got := range []string{strings.Join(plan.Notes(), "\n"), apply.Reason} {
				if !strings.Contains(got, tt.fails) {
					t.Errorf("got %q, want %q", got, tt.fails)
				}
			}
			_, err := os.Stat(filepath.Join(dir, "home/.config/git"))
			if isCreated := err == nil; isCreated != (tt.fails == "") || isCreated != (apply.Status == model.Changed) {
				t.Errorf("%s; the parent is created: %t", shown(&apply, dir), isCreated)
			}
		})
	}
}

// TestNoteOnParentsOfRootInHome only plans, so it creates no user and writes to no home.
func TestNoteOnParentsOfRootInHome(t *testing.T) {
	if _, err := exec.LookPath("useradd"); err != nil || os.Geteuid() != 0 {
		t.Skip("needs root and useradd to plan a user")
	}
	const user = "- user: [settle-ana: {home: DIR/home}]\n"
	for _, tt := range []struct{ name, properties, want string }{
		{"in the home", "path: home/.x/y/z, owner: settle-ana, parents: true", "gives DIR/home/.x, DIR/home/.x/y to root"},
		{"a symlink", "path: home/.x/y, owner: settle-ana, parents: true, ensure: link, target: z", "gives DIR/home/.x to root"},
		{"the home by another path", "path: alias/home/.x/y, owner: settle-ana, parents: true", "DIR/alias/home/.x to root"},
		{"same_parents", "path: home/.x/y, owner: settle-ana, same_parents: true", ""},
		{"no new parent", "path: home/y, owner: settle-ana, parents: true", ""},
		{"outside of the home", "path: homes/.x/y, owner: settle-ana, parents: true", ""},
		{"no owner", "path: home/.x/y, parents: true", ""},
		{"root's home", "path: /root/settle-missing/y, owner: root, parents: true", ""},
		{"a home that belongs to root", `path: x/y, owner: "4321", parents: true`, ""}, // a uid without an account has the home /
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := prepareParents(t, "ln -s . alias")
			results := walk(t, dir, strings.ReplaceAll(user, "DIR", dir)+listFiles(tt.properties), engine.Preview)
			got := strings.ReplaceAll(strings.Join(results[1].Notes(), "\n"), dir, "DIR")
			if !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") || len(results[1].Warnings()) > 0 {
				t.Errorf("got the note %q and the warnings %q, want %q", got, results[1].Warnings(), tt.want)
			}
		})
	}
}
