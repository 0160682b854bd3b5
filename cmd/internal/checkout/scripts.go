package checkout

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/model"
)

// ListScripts returns the files of the project that the command r may start, without those that `inputs` lists or excludes.
// They are relative to the directory of m.
func ListScripts(m *model.Manifest, r *model.Resource) []string {
	return nameScripts(m, r.Hooks.ListScripts)
}

// ListCheckScripts is ListScripts for a health check.
func ListCheckScripts(m *model.Manifest, c *model.Check) []string {
	return nameScripts(m, c.ListScripts)
}

func nameScripts(m *model.Manifest, list func() []string) (names []string) {
	if list == nil {
		return nil
	}
	for _, path := range list() {
		name, _ := filepath.Rel(m.Dir, path) // both are absolute
		names = append(names, name)
	}
	return names
}

// locateScripts maps the scripts of all commands and health checks to their places relative to the checkout at top.
func locateScripts(m *model.Manifest, dir, top string) map[string]inputPattern {
	var names []string
	for n := range m.Resources {
		names = append(names, ListScripts(m, &m.Resources[n])...)
	}
	for n := range m.Checks {
		names = append(names, ListCheckScripts(m, &m.Checks[n])...)
	}
	scripts := map[string]inputPattern{}
	for _, name := range names {
		path := git.Resolve(filepath.Join(dir, name))
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			inside, _ := filepath.Rel(top, path) // both are absolute
			scripts[name] = inputPattern{base: inside}
		}
	}
	return scripts
}

// sumScripts returns Sums.Scripts.
func sumScripts(scripts map[string]inputPattern, sorted []*file) map[string]string {
	sums := map[string]string{}
	for name, p := range scripts {
		if f := findFile(sorted, p.base); f != nil && f.tracked != "" {
			sums[name] = f.describe()
		}
	}
	return sums
}

// readTree returns Sums.Tree.
func readTree(ctx context.Context, m *model.Manifest, repository git.Repository) string {
	if !slices.ContainsFunc(m.Resources, func(r model.Resource) bool { return r.HasUndoCommand() }) {
		return ""
	}
	out, _ := repository.Run(ctx, "rev-parse", "--verify", "--quiet", "HEAD^{tree}") // empty without a commit
	return strings.TrimSpace(string(out))
}
