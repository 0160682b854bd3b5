package exec

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
	"github.com/settle-cm/settle/resources/exec/internal/scripts"
)

// Only the files under `inputs` run a command again, and its own script is easily forgotten there. This file finds such a
// script, and adds a note if the command is skipped after an edit of the script.

// installedDirs hold the programs of a package manager. Their content is determined by a lock file, and nobody edits them.
var installedDirs = []string{"node_modules", "vendor", ".venv", "venv"}

// script is a text file of the project that a command starts.
type script struct {
	name string // relative to the command's directory
	hash string
}

// findScripts returns the results of listScriptPaths that are text files.
func (c *command) findScripts(dir string) (found []script) {
	for _, path := range c.listScriptPaths(dir) {
		name, _ := filepath.Rel(dir, path)
		if s := (script{name, c.w.scriptHashes.Of(path)}); s.hash != "" && !slices.Contains(found, s) {
			found = append(found, s)
		}
	}
	return found[:min(len(found), maxSeen)] // further scripts would displace the stored digests in each run
}

// listScriptPaths returns the paths that may be scripts of a command that runs in dir. It leaves out the paths for which isDeclared
// holds. A pattern under `inputs` may still match a result. dir is "" for the home directory of another user.
func (c *command) listScriptPaths(dir string) (paths []string) {
	for _, word := range scripts.ListCandidates(c.argv[:len(c.argv)-len(c.arguments)]) {
		path := joinDir(dir, word)
		if !filepath.IsAbs(path) || !c.isInProject(dir, word) || c.isDeclared(dir, path) {
			continue
		}
		name, _ := filepath.Rel(cmp.Or(dir, c.base.Dir), path)
		if !slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool { return slices.Contains(installedDirs, part) }) {
			paths = append(paths, path)
		}
	}
	return paths
}

// isInProject reports whether a path of the command line is below the manifest's directory, or relative to it.
func (c *command) isInProject(dir, word string) bool {
	if disk.IsWithin(joinDir(dir, word), c.base.Dir) {
		return true
	}
	hasRelativeCwd := c.surroundings.Cwd != "" && !filepath.IsAbs(c.surroundings.Cwd)
	return !filepath.IsAbs(word) && (dir == c.base.Dir || hasRelativeCwd)
}

// isDeclared reports whether a file is an output of the command, is excluded from `inputs`, or is listed there by a plain path.
func (c *command) isDeclared(dir, path string) bool {
	contains := func(name string) bool { return disk.IsWithin(path, joinDir(dir, name)) }
	if slices.ContainsFunc(c.inputs.patterns, contains) || slices.ContainsFunc(c.guards.Creates, contains) {
		return true
	}
	outputs := c.inputs.outputs.resolve(dir)
	excluded := fileset.Exclusions(parsePatterns(dir, c.inputs.excluded))
	return outputs.Contains(path, false) || excluded.Cover(path, false)
}

// sumScripts returns attributeRecord.Scripts for a command that has just succeeded.
func (c *command) sumScripts(dir string) (seen seenVersions) {
	key := c.inputs.Key(false)
	if key == nil {
		return ""
	}
	for _, s := range c.findScripts(dir) {
		seen, _ = seen.add(key, []string{s.name}, []string{s.hash})
	}
	return seen
}

// noteEditedScripts adds a note to d for each script of a skipped command whose content is new to r, and adds that content to r.
// A script that r lacks, as after an upgrade, gets no note. It reports whether r has changed.
func (f *fileCheck) noteEditedScripts(d *model.Decision, r *attributeRecord) (hasChanged bool) {
	before := r.Scripts
	for _, s := range f.command.findScripts(f.dir) {
		var isEdit bool
		if r.Scripts, isEdit = r.Scripts.add(f.command.inputs.Key(false), []string{s.name}, []string{s.hash}); isEdit {
			addOnce(&f.ask, d, f.command.describeEditedScript(s))
		}
	}
	return r.Scripts != before
}

func (c *command) describeEditedScript(s script) string {
	if c.sensitive { // the name is part of the command
		return "it is skipped although its script has changed; add the script to inputs, or exclude it there with ! if its edits do not matter"
	}
	const format = "it is skipped although its script %s has changed; add %q to inputs, or %q if its edits do not matter"
	item := escapeWildcards(s.name)
	return fmt.Sprintf(format, s.name, item, "!"+item)
}

// ListUnlistedScripts returns the scripts in the project that a command with `inputs` starts, and that `inputs` neither matches
// nor excludes. Each is written as an item of `inputs`. The result is nil for any other resource.
func ListUnlistedScripts(ctx context.Context, spec model.Spec) (items []string) {
	if guarded, ok := spec.(model.Guarded); ok { // by a role instance
		return ListUnlistedScripts(ctx, guarded.Unguarded())
	}
	c, ok := spec.(*command)
	if !ok || len(c.inputs.patterns) == 0 || c.cwd == "" {
		return nil
	}
	for _, s := range c.findScripts(c.cwd) {
		if !c.inputs.matches(ctx, joinDir(c.cwd, s.name)) {
			items = append(items, escapeWildcards(s.name))
		}
	}
	return items
}

// matches reports whether a pattern under `inputs` matches an existing file. It reads only the patterns that start above the file,
// because another input may not exist yet.
func (i *inputs) matches(ctx context.Context, path string) bool {
	q := i.newQuery(i.cwd, nil, nil)
	q.Patterns = slices.DeleteFunc(slices.Clone(q.Patterns), func(text string) bool {
		p := fileset.Parse(i.cwd, text)
		return !disk.IsWithin(path, p.Base)
	})
	if len(q.Patterns) == 0 {
		return false
	}
	found, err := i.Find(ctx, q)
	return err == nil && slices.ContainsFunc(found.ListPaths(), func(name string) bool { return joinDir(i.cwd, name) == path })
}
