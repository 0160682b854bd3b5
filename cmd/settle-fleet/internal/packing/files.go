package packing

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
)

// listFiles collects the bundle's contents: the directory's files, and outside files that the manifest references.
func (c *checker) listFiles(ctx context.Context, root *os.Root, manifest string) (err error) {
	all := variants(c.dir)
	listing, ok := c.Settle.ListFiles(ctx, describeMachine(filepath.Join(c.dir, manifest), all[0]), all)
	switch {
	case !ok:
		c.Entries, err = bundle.List(root, bundle.DefaultLimits)
	case listing.Error != "":
		return errors.New(listing.Error)
	}
	for _, e := range listing.Entries {
		c.Entries = append(c.Entries, bundle.Entry(e))
	}
	c.Warnings, c.paths = append(c.Warnings, listing.Warnings...), map[string]string{}
	for _, e := range c.Entries {
		if e.Type.IsRegular() {
			c.Files, c.paths[e.Name] = append(c.Files, e.Name), e.Path(c.dir)
		}
	}
	return err
}

// describeMachine returns a runner.Manifest for the given values files. It infers the machine name and groups from the
// files in hosts/ and groups/.
func describeMachine(manifest string, values []string) runner.Manifest {
	m := runner.Manifest{Path: manifest, Values: values}
	for _, file := range values {
		name := strings.TrimSuffix(strings.TrimSuffix(filepath.Base(file), bundle.Encrypted), ".yaml")
		switch filepath.Dir(file) {
		case filepath.Join(filepath.Dir(manifest), "hosts"):
			m.Machine = name
		case filepath.Join(filepath.Dir(manifest), "groups"):
			m.Groups = slices.Compact(append(m.Groups, name))
		}
	}
	return m
}
