//go:build linux

package server

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

func TestPlanAndApplyOfChangedFiles(t *testing.T) {
	const copies = "file: [/srv/www: {ensure: directory, source: web/html, recurse: true}]"
	for _, tt := range []struct {
		name                string
		before, added, next string // the previous project, what commands wrote since, and the new project
		resources           string
		lacksRecord         bool   // as settle 0.2 left the directory
		want, kept          string // after the apply: the project directory, and what was moved aside
		planned             string // the plan's copy, if it differs from want; DIR is the project directory
	}{
		{
			name:   "files change, arrive and leave",
			before: "a=1 d/b=1 l>a", next: "a=2 e/c=1 l>e",
			want: "a=2 e/c=1 l>e",
		},
		{name: "a file and a directory swap", before: "a=1 b/c=1", next: "a/c=1 b=1", want: "a/c=1 b=1"},
		{name: "an edit on the host is reverted", before: "a=1", added: "a=2", next: "a=1", want: "a=1"},
		{
			name:   "the files of commands stay",
			before: "d/a=1", added: "d/log=1 db/rows=1 l>db",
			want: "d/log=1 db/rows=1 l>db", planned: "d/log>DIR/d/log db>DIR/db l>db",
		},
		{name: "a command's file is in the way", added: "a=1", next: "a=2", want: "a=2", kept: "a=1"},
		{name: "a command's file equals the new file", added: "a=1 l>none", next: "a=1 l>none", want: "a=1 l>none"},
		{name: "a command's directory is in the way", added: "a/rows=1", next: "a=2", want: "a=2", kept: "a/rows=1"},
		{
			name:   "a symlink has replaced a directory",
			before: "d/a=1", added: "db/b=1 d>db", next: "d/b=2",
			want: "d/b=2 db/b=1", kept: "d>db", planned: "d/b=2 db>DIR/db",
		},
		{name: "a resource copies a command's files", added: "web/html/a=1", resources: copies, want: "web/html/a=1"},
		{
			name:   "a file of unknown origin is within a source",
			before: "web/html/a=1 web/html/old=1 db=1", lacksRecord: true, next: "web/html/a=2", resources: copies,
			want: "db=1 web/html/a=2", kept: "web/html/old=1", planned: "db>DIR/db web/html/a=2",
		},
		{
			name:   "a directory of unknown origin contains a source",
			before: "web/html/a=1 web/db=1", lacksRecord: true, resources: copies,
			want: "web/db=1", kept: "web/html/a=1", planned: "web/db>DIR/web/db",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			home := newHost(t, tt.before)
			dir := home + "/sites/shop"
			writeTree(t, dir, tt.added)
			if tt.lacksRecord {
				must(t, os.Remove(home+"/sent/shop"))
			}
			before := readTree(dir)
			request, archive := pack(t, tt.next, tt.resources)
			g := enter(t, home, false, request, archive+`{"confirm":true}`) // one upload must serve both steps
			expect(t, "the plan's copy", strings.ReplaceAll(readTree("."), dir, "DIR"), cmp.Or(tt.planned, tt.want))
			expect(t, "the project after the plan", readTree(dir), before)
			expect(t, "the recorded path", g.Settled(g.site.Root+"/a"), dir+"/a")

			var report model.Report
			g.Confirm(&report)
			expect(t, "the refusal", g.Supply(&manifests.Inputs{}), nil)
			g.Finish(&report)
			expect(t, "the project after the apply", readTree(dir), tt.want)
			kept, _ := filepath.Glob(home + "/kept/shop/*")
			expect(t, "moved aside", readTree(cmp.Or(kept...)), tt.kept)
			expect(t, "a note names the moved files", len(report.Warnings) > 0, tt.kept != "")
			expect(t, "temporary files", readTree(home+"/arriving")+readTree(home+"/packs"), "")
		})
	}
}

func TestUpdateKeepsTimesAndRepairsModes(t *testing.T) {
	home, old := newHost(t, "d/same=1"), time.Unix(1e9, 0)
	must(t, errors.Join(os.Chtimes("d/same", old, old), os.Chmod("d", 0o777)))
	request, archive := pack(t, "d/same=1 new=1", "")
	for _, applies := range []bool{false, true} {
		g := enter(t, home, applies, request, archive)
		file, err := os.Stat("d/same")
		must(t, err)
		expect(t, "the time of the unchanged file", file.ModTime(), old)
		dir, err := os.Stat("d")
		must(t, err)
		expect(t, "write permission for others", dir.Mode()&0o002, 0)
		g.Finish(&model.Report{})
		expect(t, "temporary files", readTree(home+"/arriving"), "")
	}
}

func TestApplyUsesTheFilesOfAFirstPlan(t *testing.T) {
	home := t.TempDir()
	request, archive := pack(t, "a=1", "")
	enter(t, home, false, request, archive)
	expect(t, "applied after the plan", isApplied(home, "shop"), false)
	enter(t, home, true, request, "")
	expect(t, "applied after the apply", isApplied(home, "shop"), true)
}

func TestRefusedApplyLeavesTheFiles(t *testing.T) {
	request, archive := pack(t, "a=2", "")
	_, other := pack(t, "a=3", "")
	for _, tt := range []struct {
		name, orders, want string
		isBusy             bool
	}{
		{name: "the connection ends", want: ErrClosed.Error()},
		{name: "no archive arrives", orders: "{}", want: "has sent no archive"},
		{name: "other files arrive", orders: other, want: "not those that were sent"},
		{name: "another run uses the files", orders: archive, isBusy: true, want: "try again later"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			home := newHost(t, "a=1")
			if tt.isBusy {
				holdLock(t, home+"/locks/shop")
			}
			synctest.Test(t, func(t *testing.T) {
				g, sent := accept(t, home, request, tt.orders)
				defer sent()
				g.Applies = true
				expectText(t, g.Enter(manifests.Inputs{}), tt.want)
				expect(t, "the project", readTree(g.site.Dir), "a=1")
			})
		})
	}
}

func TestOnlyCopiesOfKilledRunsAreRemoved(t *testing.T) {
	home := t.TempDir()
	writeTree(t, home, "arriving/run.killed/lock= arriving/run.alive/lock=")
	holdLock(t, home+"/arriving/run.alive/lock")
	request, archive := pack(t, "", "")
	enter(t, home, true, request, archive)
	expect(t, "temporary files", readTree(home+"/arriving"), "run.alive/lock=")
}

func TestRenamedManifestKeepsItsDirectory(t *testing.T) {
	home := newHost(t, "")
	writeTree(t, home, "drained/shop=")
	request, archive := pack(t, "", "")
	for _, step := range []struct{ name, manifest, former, want string }{
		{"the rename", "store", "shop", "shop"},
		{"renamed_from is removed", "store", "", "shop"},
		{"a second rename", "market", "store", "shop"},
		{"the previous name was never applied", "blog", "diary", "blog"},
		{"both names have been applied", "blog", "shop", "blog"},
	} {
		request.Site.Name, request.Project.FormerName = step.manifest, step.former
		g := enter(t, home, true, request, archive)
		expect(t, step.name, filepath.Base(g.site.Dir), step.want)
		expect(t, step.name+": store is out of service", g.IsOutOfService("store"), true)
	}
}

func TestLoaderReadsOnlySentFiles(t *testing.T) {
	home := t.TempDir()
	request, archive := pack(t, "d/a=sent l>d", "")
	request.Site.Held = map[string]string{"private": "it is ignored"}
	g := enter(t, home, true, request, archive)
	writeTree(t, home, "outside=host sites/shop/d/added=1 sites/shop/private/key=1")
	src, _, err := g.ReadManifest(t.Context(), "settle.yaml")
	must(t, err)
	for _, tt := range []struct{ name, file, want, wantErr string }{
		{"a sent file", "d/a", "sent", ""},
		{"through a sent symlink", "l/a", "sent", ""},
		{"outside the project", "../../outside", "host", ""},
		{"a command's file", "d/added", "", "does not exist"},
		{"below a withheld directory", "private/key", "", "it is ignored"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			text, err := src.Include(filepath.Join(g.site.Root, tt.file))
			expect(t, "the content", string(text), tt.want)
			expectText(t, err, tt.wantErr)
		})
	}
	names, err := src.List(g.site.Root)
	must(t, err)
	expect(t, "the sent file is listed", slices.Contains(names, "d/a"), true)
	expect(t, "the command's file is listed", slices.Contains(names, "d/added"), false)
}

func TestRefuseInside(t *testing.T) {
	for _, tt := range []struct {
		name, path           string
		isAllowed, isRefused bool
	}{
		{name: "a path outside the project", path: "/srv/a"},
		{name: "a path inside", path: "a", isRefused: true},
		{name: "with --allow-relative", path: "a", isAllowed: true},
	} {
		request, archive := pack(t, "", "file: [a: {content: x, path: "+tt.path+"}]")
		request.AllowRelative = tt.isAllowed
		_, refusal := enter(t, t.TempDir(), true, request, archive).RefuseInside([]entry.Place{{Path: tt.path}})
		expect(t, tt.name, refusal != nil, tt.isRefused)
	}
}

func TestApplyIgnoresTheCachedArchiveOfAnotherVersion(t *testing.T) {
	home := newHost(t, "a=1")
	request, archive := pack(t, "a=2 b=1", "")
	enter(t, home, false, request, archive).Finish(&model.Report{})
	request, archive = pack(t, "a=2", "")
	enter(t, home, true, request, archive)
	expect(t, "the project", readTree("."), "a=2")
}

func TestSignalBeforeTheUploadStopsTheApply(t *testing.T) {
	request, archive := pack(t, "a=2", "")
	g, _ := accept(t, newHost(t, "a=1"), request, archive)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	g.signals, g.Applies = ctx, true
	expectText(t, g.Enter(manifests.Inputs{}), "not started")
	expect(t, "the project", readTree(g.site.Dir), "a=1")
}

func TestNameIn(t *testing.T) {
	root := t.TempDir()
	writeTree(t, root, bundle.Outside+"/.entrance>shop")
	for _, tt := range []struct{ name, file, want string }{
		{"a file of the project", "d/a", "d/a"},
		{"through the symlink to the project", bundle.Outside + "/shop/d/a", "d/a"},
		{"a role beside the project", bundle.Outside + "/roles/a", bundle.Outside + "/roles/a"},
		{"a file of the host", "../a", ""},
	} {
		got, _ := nameIn(root, filepath.Join(root, tt.file))
		expect(t, tt.name, got, tt.want)
	}
}
