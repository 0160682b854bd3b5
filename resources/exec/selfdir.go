package exec

import (
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
	inputfiles "github.com/settle-cm/settle/providers/inputs"
)

// normalizeSelfDirs returns d with the directories of ${self.dir} as the digest of the command includes them: relative for a
// relocatable command, and otherwise as the state stores them.
func (c *command) normalizeSelfDirs(d declared) declared {
	dirs := c.inputs.selfDirs
	for _, texts := range [][]string{d.command, d.environment, d.unmerged} {
		for n, text := range texts {
			if c.inputs.isRelocatable {
				texts[n] = dirs.MakeRelative(text)
			} else {
				texts[n] = dirs.Replace(text, c.settled)
			}
		}
	}
	return d
}

// makeRelativeToCwd rewrites an item of `inputs` or `generates` that begins with ${self.dir} as a relative item, if the command
// runs in the project. The digests of the files include their names, which must not depend on the checkout.
func (i *inputs) makeRelativeToCwd(b *model.Body, item string) string {
	dirs := b.Origin.SelfDirs
	path, isExcluded := strings.CutPrefix(item, "!")
	if !dirs.Contains(path) {
		return item
	}
	if !dirs.Contains(i.cwd) {
		if isExcluded || inputfiles.IsPattern(dirs.MakeRelative(path)) {
			// the name of the checkout may contain wildcards
			return strings.TrimSuffix(item, path) + dirs.Replace(path, inputfiles.Escape)
		}
		return item
	}
	relative, _ := filepath.Rel(i.cwd, path) // both are absolute
	if isExcluded {
		return "!" + relative
	}
	if strings.HasPrefix(relative, "!") {
		return "./" + relative
	}
	return relative
}
