package archive

import (
	"cmp"
	"fmt"
	"math"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// The bounds of what purge removes, as it is shown.
const (
	maxPurgeNamed  = 10  // in the reason
	maxPurgeListed = 100 // in the diff
)

// showPurge adds to a decision what purge removes. A check downloads nothing, so it cannot tell
// which of these paths the archive brings back.
func (a *archive) showPurge(v *view, d *model.Decision) {
	unpacks := v.unpack || v.fetch && a.request.Checksum.Hex == "" // the new download may be another archive
	if !a.purge || !unpacks || v.tree.Kind != disk.Directory {
		return
	}
	paths, _, err := a.Disk.Contents(v.into, math.MaxInt)
	if err != nil {
		d.Reason += "; purge removes everything in " + a.extract + " that is not in the archive"
		return
	}
	if len(paths) == 0 {
		return
	}
	paths, top := sortByLoss(paths, v)
	named := strings.Join(paths[:min(top, maxPurgeNamed)], ", ")
	if top > maxPurgeNamed {
		named += fmt.Sprintf(" and %d more", top-maxPurgeNamed)
	}
	d.Reason += "; purge removes " + named + " from " + a.extract + ", except what is in the archive"
	for _, path := range paths[:min(len(paths), maxPurgeListed)] {
		d.Diff += fmt.Sprintf("removed unless it is in the archive: %q\n", filepath.Join(a.extract, path))
	}
	if more := len(paths) - maxPurgeListed; more > 0 {
		d.Diff += fmt.Sprintf("… and %d more below %q\n", more, a.extract)
	}
	// Without steps, a saved plan is not held to the list: a program that runs there may write a log.
	d.Shared = &model.SharedWork{}
}

// sortByLoss returns the paths relative to the tree, and how many are at its top. These come
// first, and on each level those that the last archive did not bring.
func sortByLoss(paths []string, v *view) (sorted []string, top int) {
	unpacked := map[string]int{}
	if v.last != nil {
		for _, word := range v.last.entries {
			name, _ := url.PathUnescape(word) // a wrong name changes only the order
			unpacked[name] = 1
		}
	}
	for _, path := range paths {
		path = strings.TrimPrefix(path, v.into+"/")
		sorted = append(sorted, path)
		if !strings.Contains(path, "/") {
			top++
		}
	}
	rank := func(path string) int {
		first, _, _ := strings.Cut(path, "/")
		return 2*strings.Count(path, "/") + unpacked[first]
	}
	slices.SortStableFunc(sorted, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	return sorted, top
}
