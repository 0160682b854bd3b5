package exec

import (
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
)

// listUses returns the paths that pruning must keep for a command: its working directory, its program, and the paths that
// `creates`, `generates` and `unless` test for.
func (c *command) listUses(b *model.Body) (paths []string) {
	add := func(name string) {
		if name = c.inputs.absolute(name); name != "" {
			paths = append(paths, name)
		}
	}
	if b.Has("cwd") {
		add(c.cwd)
	}
	if len(c.argv) > 0 && !c.shell && strings.Contains(c.argv[0], string(filepath.Separator)) {
		add(c.argv[0])
	}
	for _, name := range c.guards.Creates {
		add(name)
	}
	for _, p := range parsePatterns(c.cwd, c.inputs.outputs.patterns) {
		add(p.Base)
	}
	for _, g := range c.guards.Commands {
		if g.Property != "unless" || !strings.Contains(g.Command, " -") {
			continue
		}
		for _, match := range testedPath().FindAllStringSubmatch(g.Command, -1) {
			add(match[1])
		}
	}
	return paths
}

// testedPath matches a shell test for an existing path, such as test -f PATH.
var testedPath = model.Pattern(`(?:^|[;&|'"] *)(?:test|\[\[?) +-[defsx] +['"]?([^\s'";&|]+)`)
