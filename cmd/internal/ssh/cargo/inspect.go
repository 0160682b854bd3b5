package cargo

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/source"
	"github.com/settle-cm/settle/cmd/internal/ssh/hosts"
	"github.com/settle-cm/settle/cmd/internal/ssh/site"
	"github.com/settle-cm/settle/cmd/internal/ssh/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// inspector loads a manifest on this machine as a host will load it.
type inspector struct {
	loader  site.Loader
	src     manifests.Source
	site    *site.Site
	given   manifests.Inputs  // of the command line
	environ []string          // the values in the operator's environment
	files   map[string][]byte // that the file of hosts names, by path
}

// inspection is what one such load has found.
type inspection struct {
	*site.Inspection
	relative model.Problems        // managed paths in the directory
	opened   map[string]openedFile // the encrypted files that it reads, by digest
}

type openedFile struct {
	text []byte
	err  error
}

// varFiles returns the files of values of a host. Those of the command line come last, and win.
func (i *inspector) varFiles(h *hosts.Host) []manifests.ValueFile {
	var files []manifests.ValueFile
	for _, v := range h.Values {
		if v.Text == nil {
			v.Text = i.files[v.Path]
		}
		files = append(files, manifests.ValueFile{Path: v.Path, Bytes: v.Text})
	}
	return append(files, i.given.VarFiles...)
}

// inspect loads the manifest with the values of a host. Without a machine, what depends on its
// facts and its environment stays unknown.
func (i *inspector) inspect(ctx context.Context, h *hosts.Host, machine *wire.Machine, keys *encrypted.Keys) (*inspection, error) {
	found := &inspection{opened: map[string]openedFile{}}
	src, _, err := source.ReadManifest(ctx, i.src.Path, nil)
	if err != nil {
		return nil, err
	}
	in := i.given
	in.VarFiles, in.Host, in.Foreign, src.Environ = i.varFiles(h), nil, machine == nil, i.environ
	if machine != nil { // it cannot choose values, and with them the levels of other hosts
		own := slices.DeleteFunc(slices.Clone(machine.Environ), isValue)
		in.FactFiles = append([]manifests.ValueFile{{Path: "facts", Bytes: machine.Facts}}, in.FactFiles...)
		src.Environ = append(own, i.environ...)
	}
	in.Include, in.Follow, in.List, in.Peek = src.Include, src.Follow, src.List, src.Peek
	in.MaySkip = func(err error) bool { return errors.Is(err, encrypted.ErrNoKey) }
	in.Decrypt = func(_ string, data []byte) ([]byte, error) {
		text, err := keys.Decrypt(data)
		found.opened[wire.Digest(data)] = openedFile{text, err}
		return text, err
	}
	src.Inputs = in
	if found.Inspection, src, err = i.site.Inspect(ctx, i.loader, src); err != nil || found.Manifest == nil {
		return found, err
	}
	if machine == nil {
		found.relative, err = i.loader.FindRelative(ctx, src, "")
		found.relative = slices.DeleteFunc(found.relative, func(p model.Problem) bool {
			return found.Incomplete && p.Property == "creates" // its cwd may be unknown
		})
	}
	return found, err
}

// isValue reports whether a variable of the environment gives a value.
func isValue(pair string) bool { return strings.HasPrefix(pair, "SETTLE_VAR_") }

// mayNeedMore reports whether the manifest may name further files that stay behind, once the
// facts of a host are known.
func (i *inspector) mayNeedMore(found *inspection) bool {
	return found.Incomplete && (len(i.site.Held(site.Key, site.Untracked, site.Linked)) > 0 ||
		slices.ContainsFunc([]string{"../", "group_vars", "host_vars"}, found.Mentions))
}

// listProblems returns what every host with these values would refuse.
func (f *inspection) listProblems(strict, allowRelative bool) model.Problems {
	if f.NeedsHost {
		return nil
	}
	problems := slices.Concat(f.Problems, f.Unsent)
	if !allowRelative {
		problems = append(problems, f.relative...)
	}
	for _, w := range f.Warnings {
		if strict && !w.Note && !f.Incomplete {
			problems = append(problems, w)
		}
	}
	return problems
}
