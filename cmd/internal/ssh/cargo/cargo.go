// Package cargo decides what each host of a run over ssh gets: files, values, private keys, and
// the clear text of encrypted files. It finds that out by loading the manifest as the host will.
package cargo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/bundle"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/source"
	"github.com/settle-cm/settle/cmd/internal/ssh/client"
	"github.com/settle-cm/settle/cmd/internal/ssh/hosts"
	"github.com/settle-cm/settle/cmd/internal/ssh/site"
	"github.com/settle-cm/settle/cmd/internal/ssh/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Options come from the command line.
type Options struct {
	Path          string           // of the manifest
	Args          []string         // the command and the flags for the hosts
	Inputs        manifests.Inputs // the values and facts that it gives
	Identities    []string
	HostsFile     string
	Sources       []string // the files and directories that list the hosts
	Private       []string // files that no host gets
	Strict        bool
	AllowRelative bool

	Loader site.Loader
	// CheckSelection refuses names of resources in flags that a manifest does not have.
	CheckSelection func(*model.Manifest) *exit.Refusal
}

// Cargo is all that the hosts of a run may get. Each gets its own part.
type Cargo struct {
	// Terminal waits until the terminal is free for a question. Prepare needs it.
	Terminal func() (release func())

	Options
	inspector *inspector
	site      *site.Site
	keys      *encrypted.Keys
	checked   map[string]*inspection // by host
	ansible   []string               // the files in group_vars and host_vars
}

// Open reads the manifest and the values of some hosts, and packs the manifest's directory.
func Open(ctx context.Context, o Options, selected []hosts.Host) (*Cargo, *exit.Refusal) {
	i := &inspector{loader: o.Loader, given: o.Inputs, files: map[string][]byte{}, environ: slices.DeleteFunc(os.Environ(), func(pair string) bool { return !isValue(pair) })}
	for n := range selected {
		for _, v := range selected[n].Values {
			if _, isRead := i.files[v.Path]; v.Text == nil && !isRead {
				text, err := source.ReadFile(ctx, v.Path, strings.NewReader(""))
				if i.files[v.Path] = text; err != nil {
					return nil, exit.Refuse(exit.Unreadable, "vars_from of %s: %s: %w", selected[n].Name, v.Path, source.ExplainError(err, ": name a file, relative to the file of hosts"))
				}
			}
		}
	}
	var err error
	if i.src, _, err = source.ReadManifest(ctx, o.Path, nil); err != nil {
		return nil, exit.Refuse(exit.Unreadable, "%s: %w", o.Path, err)
	}
	if hasHome(i.src.Dir) {
		return nil, exit.Refuse(exit.Usage, "%s: the hosts would get all of %s, with your home directory: move the manifest into a directory of its own, or write a %s there", o.Path, i.src.Dir, bundle.IgnoreFile)
	}
	ansible := findAnsibleValues(i.src.Bytes, filepath.Dir(o.Path), filepath.Dir(cmp.Or(o.HostsFile, o.Path)))
	kept := site.Options{Edition: site.ReadHead(i.src).Edition, Private: append(slices.Clip(o.Private), o.HostsFile), IsInventory: IsInventory(i.src.Dir)}
	if i.site, err = site.Open(ctx, i.src.Dir, kept); err != nil {
		return nil, exit.Refuse(exit.Invalid, "pack %s: %w; name what the hosts do not need in .settleignore there", i.src.Dir, err)
	}
	if _, fate := i.site.Find(i.src.Identity); fate.IsNeverSent() {
		return nil, exit.Refuse(exit.Invalid, "%s: %s", o.Path, fate.Explain())
	}
	keys := encrypted.NewKeys(encrypted.Options{Files: o.Identities, Ask: true})
	return &Cargo{Options: o, inspector: i, site: i.site, keys: keys, checked: map[string]*inspection{}, ansible: ansible}, nil
}

// hasHome reports whether a directory is or contains the operator's home directory, and has no
// .settleignore. One without .ssh does not count: CI systems make the checkout the home.
func hasHome(dir string) bool {
	exists := func(dir, name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	home, noHome := os.UserHomeDir()
	info, err := os.Stat(dir)
	if noHome != nil || err != nil || !exists(home, ".ssh") || exists(dir, bundle.IgnoreFile) {
		return false
	}
	for last := ""; home != last; last, home = home, filepath.Dir(home) {
		if above, err := os.Stat(home); err == nil && os.SameFile(info, above) {
			return true
		}
	}
	return false
}

// Check loads the manifest once for each set of values that hosts have, and returns the problems
// that do not depend on a host's facts or environment.
func (c *Cargo) Check(ctx context.Context, selected []hosts.Host) (model.Problems, *exit.Refusal) {
	keys := encrypted.NewKeys(encrypted.Options{Files: c.Identities}) // no question: the hosts may have keys of their own
	var problems model.Problems
	checked := map[string]*inspection{}
	for i := range selected {
		values := fmt.Sprintf("%q", selected[i].Values)
		if checked[values] == nil {
			found, err := c.inspector.inspect(ctx, &selected[i], nil, keys)
			if err != nil {
				return nil, exit.Refuse(exit.Invalid, "load %s: %w", c.Path, err)
			}
			if _, err := c.site.Pack(ctx, found.Needs, c.site.Name(found.Name)); err != nil {
				return nil, exit.Refuse(exit.Invalid, "pack %s: %w", c.site.Dir, err)
			}
			checked[values], problems = found, append(problems, found.listProblems(c.Strict, c.AllowRelative)...)
			if found.Manifest != nil && !found.Incomplete && !found.NeedsHost {
				if refused := c.CheckSelection(found.Manifest); refused != nil {
					return nil, refused
				}
			}
		}
		c.checked[selected[i].Name] = checked[values]
	}
	if problems = problems.Sort(); len(problems) > 0 {
		return problems, exit.Refuse(exit.Invalid, "%s: %s", c.Path, model.CountNoun(len(problems), "problem"))
	}
	return nil, nil
}

// Prepare returns the request for a host. Which further files it gets, and which are opened for
// it, follows from the manifest as it loads with the host's facts.
func (c *Cargo) Prepare(ctx context.Context, h *hosts.Host, s *client.Session) (*wire.Request, client.Partner, error) {
	request := &wire.Request{Args: c.Args, Environ: c.inspector.environ, VarFiles: c.inspector.varFiles(h), FactFiles: c.Inputs.FactFiles, AllowRelative: c.AllowRelative}
	found := c.checked[h.Name]
	name, mayNeedMore := c.site.Name(found.Name), c.inspector.mayNeedMore(found)
	pack, err := c.site.Pack(ctx, found.Needs, name)
	var machine wire.Machine
	if err == nil && (mayNeedMore || pack.HasEncrypted() || slices.ContainsFunc(request.VarFiles, isEncrypted)) {
		machine, err = s.Describe()
	}
	inspect := sync.OnceValues(func() (*inspection, error) {
		defer c.Terminal()() // a key may ask for its passphrase
		return c.inspector.inspect(ctx, h, &machine, c.keys)
	})
	if err == nil && mayNeedMore {
		if found, err = inspect(); err == nil {
			pack, err = c.site.Pack(ctx, found.Needs, name)
		}
	}
	if err != nil {
		return nil, client.Partner{}, err
	}
	request.Site = wire.Site{Name: name, Manifest: filepath.Base(c.Path), Digest: pack.Digest, Origin: c.site.Origin(), Entries: pack.Entries, Held: map[string]string{}}
	for name, fate := range pack.Held {
		request.Site.Held[name] = fate.Explain()
	}
	return request, client.Partner{Site: pack.Data, Notes: c.noteHeld(found, pack), Decrypt: func(digest string) ([]byte, error) {
		found, err := inspect()
		if err != nil {
			return nil, err
		}
		if opened, ok := found.opened[digest]; ok {
			return opened.text, opened.err
		}
		return nil, errors.New("the operator opens only files in the manifest's directory, and only those of this host")
	}}, nil
}

func isEncrypted(file manifests.ValueFile) bool { return strings.HasSuffix(file.Path, ".age") }

// Locate returns the path by which the operator knows a file of the manifest's directory.
func (c *Cargo) Locate(file string) string {
	dir := filepath.Dir(c.Path)
	isGiven := func(f manifests.ValueFile) bool { return f.Path == file }
	if dir == "." || !c.site.Has(file) || slices.ContainsFunc(c.Inputs.VarFiles, isGiven) {
		return file
	}
	return filepath.Join(dir, file)
}
