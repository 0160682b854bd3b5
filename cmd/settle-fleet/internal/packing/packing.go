// Package packing checks a directory before it becomes a bundle: its manifest
// with the values of every machine, and paths that would lose their meaning.
package packing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/bundle"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
)

// Check validates the manifest of a directory with the values of each host in
// hosts/, and refuses paths that are relative to the manifest unless
// allowRelative is set: each version has a directory of its own, so such a path
// would begin anew with every release.
func Check(ctx context.Context, settle *runner.Settle, dir string, allowRelative bool) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return fmt.Errorf("pack: %w", err)
	}
	defer root.Close()
	name, err := bundle.FindManifest(root)
	if err != nil {
		return fmt.Errorf("pack %s: %w", dir, err)
	}
	hosts, err := filepath.Glob(filepath.Join(dir, "hosts", "*.yaml"))
	if err != nil {
		return fmt.Errorf("pack: %w", err)
	}
	shared := sharedValues(dir)
	variants := make([]runner.Manifest, 0, len(hosts)+1)
	for _, host := range hosts {
		variants = append(variants, runner.Manifest{Path: filepath.Join(dir, name), Values: append(shared[:len(shared):len(shared)], host)})
	}
	if len(hosts) == 0 {
		variants = append(variants, runner.Manifest{Path: filepath.Join(dir, name), Values: shared})
	}
	for _, m := range variants {
		if err := checkVariant(ctx, settle, m, allowRelative); err != nil {
			return err
		}
	}
	return nil
}

// CheckKey refuses a directory that holds the file of a private signing key. key may name the
// public part, as for ssh-keygen. Files are compared, because paths may lead through links.
func CheckKey(dir, key string) error {
	private, err := os.Stat(strings.TrimSuffix(key, ".pub"))
	if err != nil {
		return nil // an ssh-agent has it, or signing will fail
	}
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == ".git" && entry.IsDir() {
			return fs.SkipDir // bundle.Pack reports the one and leaves out the other
		}
		if info, err := entry.Info(); err == nil && os.SameFile(info, private) {
			return fmt.Errorf("pack %s: %q is the private signing key, and every machine would get it: move it out of the directory", dir, name)
		}
		return nil
	})
}

// sharedValues returns the files of values that are not one host's. Which
// groups a host belongs to is only known on the host, so all are taken.
func sharedValues(dir string) []string {
	var files []string
	if common := filepath.Join(dir, "common.yaml"); fileExists(common) {
		files = append(files, common)
	}
	groups, _ := filepath.Glob(filepath.Join(dir, "groups", "*.yaml")) // the pattern is fixed
	return append(files, groups...)
}

func fileExists(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// checkVariant validates the manifest as one host will see it. settle renders only valid manifests, and
// validate explains the problems of others.
func checkVariant(ctx context.Context, settle *runner.Settle, m runner.Manifest, allowRelative bool) error {
	rendered, err := settle.Render(ctx, m)
	switch {
	case err != nil:
		err = cmp.Or(settle.Validate(ctx, m), err)
	case !allowRelative:
		if err = bundle.CheckRelative(rendered); err != nil {
			err = errors.Join(err, errors.New("each release has a directory of its own: write absolute paths, or give --allow-relative"))
		}
	}
	if err != nil && len(m.Values) > 0 {
		return fmt.Errorf("with %s:\n%w", strings.Join(m.Values, ", "), err)
	}
	return err
}
