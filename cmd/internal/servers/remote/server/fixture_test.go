//go:build linux

package server

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %#v, want %#v", what, got, want)
	}
}

// expectText tests that got, a string or an error, contains want. If want is "", got must be empty or nil.
func expectText(t *testing.T, got any, want string) {
	t.Helper()
	text := fmt.Sprint(cmp.Or(got, any("")))
	if !strings.Contains(text, want) || want == "" && text != "" {
		t.Errorf("got %q, want %q", text, want)
	}
}

// connect returns a Link whose controller sends the lines of orders, and then disconnects. sent closes the Link, and
// returns the host's messages.
func connect(orders string) (link *Link, sent func() string) {
	var out strings.Builder
	link = Open(strings.NewReader(orders+"\n"), &out, func(int) {})
	return link, func() string {
		link.Close()
		close(link.current.Load().lines) // ends the goroutine that writes
		return strings.TrimPrefix(out.String(), "\n"+wire.Mark+"ready\n")
	}
}

// accept starts a command in home, settle's ssh directory. The controller sends orders after the request.
func accept(t *testing.T, home string, request wire.Request, orders string) (g *Guest, sent func() string) {
	t.Helper()
	t.Chdir(home)
	t.Setenv("PATH", home) // no test may find systemctl
	request.Beat = cmp.Or(request.Beat, wire.Beat(time.Hour))
	first, err := json.Marshal(wire.Order{Request: &request})
	must(t, err)
	link, sent := connect(string(first) + "\n" + orders)
	g, err = Accept(t.Context(), link, nil, "boot")
	must(t, err)
	if g.site != nil {
		t.Cleanup(func() { _ = g.site.lock.Close() })
	}
	return g, sent
}

// writeTree creates an entry for each word of tree: "file=content", "symlink>target" or "directory/".
func writeTree(t *testing.T, dir, tree string) {
	t.Helper()
	for word := range strings.FieldsSeq(tree) {
		name, content, isFile := strings.Cut(word, "=")
		name, target, isLink := strings.Cut(name, ">")
		name = filepath.Join(dir, name)
		must(t, errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.RemoveAll(name)))
		switch {
		case isFile:
			must(t, os.WriteFile(name, []byte(content), 0o644))
		case isLink:
			must(t, os.Symlink(target, name))
		default:
			must(t, os.Mkdir(name, 0o755))
		}
	}
}

// readTree describes the files and symlinks below dir in the format of writeTree, without the manifest.
func readTree(dir string) string {
	var words []string
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || name == "settle.yaml" {
			return err
		}
		if target, _ := os.Readlink(filepath.Join(dir, name)); target != "" {
			words = append(words, name+">"+target)
		} else {
			words = append(words, name+"="+string(readOrNil(filepath.Join(dir, name))))
		}
		return nil
	})
	return strings.Join(words, " ")
}

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

// pack returns the request to apply the project "shop", and the order that carries the project's archive.
func pack(t *testing.T, tree, resources string) (request wire.Request, archive string) {
	t.Helper()
	dir := t.TempDir()
	writeTree(t, dir, tree)
	must(t, os.WriteFile(dir+"/settle.yaml", []byte("resources: ["+resources+"]\n"), 0o644))
	root, err := os.OpenRoot(dir)
	must(t, err)
	defer root.Close()
	entries, err := bundle.List(root, site.Limits)
	must(t, err)
	var plain, packed bytes.Buffer
	must(t, bundle.WriteTar(root, entries, &plain, site.Limits))
	_, err = bundle.PackEntries(dir, entries, &packed, site.Limits)
	must(t, err)
	request.Args = []string{"apply"}
	request.Site = wire.Site{Name: "shop", Manifest: "settle.yaml", Entries: entries, Digest: site.Digest(plain.Bytes())}
	return request, fmt.Sprintf("{\"site_size\":%d}\n%s", packed.Len(), &packed)
}

// enter starts a plan or an apply, and installs the project's files.
func enter(t *testing.T, home string, applies bool, request wire.Request, orders string) *Guest {
	t.Helper()
	g, _ := accept(t, home, request, orders)
	g.Applies = applies
	if refusal := g.Enter(manifests.Inputs{}); refusal != nil {
		t.Fatal(refusal)
	}
	return g
}

// newHost returns an ssh directory in which a project with the files of tree has been applied.
func newHost(t *testing.T, tree string) (home string) {
	t.Helper()
	home = t.TempDir()
	request, archive := pack(t, tree, "")
	enter(t, home, true, request, archive).Finish(&model.Report{})
	return home
}

// holdLock locks a file as another run would. Unlike setLock's locks, this kind also conflicts within one process.
func holdLock(t *testing.T, name string) {
	t.Helper()
	file, err := os.Open(name)
	must(t, err)
	t.Cleanup(func() { _ = file.Close() })
	must(t, unix.FcntlFlock(file.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_RDLCK}))
}
