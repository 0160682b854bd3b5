package exec

import (
	"path/filepath"
	"slices"
	"strings"
)

// A stray is a file among the outputs that another program has put there, such as .DS_Store. The command cannot restore it, so it
// must not fail if that file changes or disappears later.

// sumName returns the digest of an output's name. The record has no paths, which may contain secrets.
func (b *build) sumName(name string) string { return sumTexts(b.inputs.Key(false), []string{name}) }

// isStray reports whether the last success has recorded the output as a stray.
func (b *build) isStray(name string) bool {
	if len(b.last.Strays) == 0 {
		return false
	}
	_, isFound := slices.BinarySearch(b.last.Strays, b.sumName(name))
	return isFound
}

// listStrays returns attributeRecord.Strays after a success. A new file that the command has left untouched becomes a stray if the
// outputs were the only reason to run, or if it is hidden. Otherwise a build by hand has probably written it from a new source.
func (b *build) listStrays() (digests []string) {
	if !b.hasList() {
		return nil
	}
	before, after, added := b.before.ListDiffering(), b.after.ListDiffering(), b.before.ListNew()
	for _, name := range b.after.ListPaths() {
		if b.isRewritten[name] || before[name] != after[name] {
			continue
		}
		_, isNew := slices.BinarySearch(added, name)
		isForeign := b.needsRepair() || strings.HasPrefix(filepath.Base(name), ".")
		if isNew && isForeign || b.isStray(name) {
			digests = append(digests, b.sumName(name))
		}
	}
	slices.Sort(digests)
	return digests
}
