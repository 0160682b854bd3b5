package archive

import (
	"cmp"
	"context"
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

// showPurge adds to the decision of a plan what purge removes. Run finds that out for itself.
func (a *archive) showPurge(ctx context.Context, v *view, d *model.Decision, ask model.Ask) {
	unpacks := v.unpack || v.fetch && a.request.Checksum.Hex == "" // the new download may be another archive
	if !a.purge || !unpacks || v.tree.Kind != disk.Directory {
		return
	}
	// Without steps, a saved plan is not held to the list: a program that runs there may write a log.
	if d.Shared = (&model.SharedWork{}); !ask.Preview {
		return
	}
	paths, err := a.listTree(v)
	if err != nil {
		d.Reason += "; purge removes everything in " + a.extract + " that is not in the archive"
		return
	}
	if len(paths) == 0 {
		return
	}
	label, caveat := "removed unless it is in the archive", ", except what is in the archive, which is not downloaded yet"
	if names, ok := a.readNames(ctx, v, ask.Early); ok {
		paths, label, caveat = subtract(paths, names), "removed", ""
	}
	if paths = sortByLoss(paths, v); len(paths) > 0 {
		d.Reason += "; purge removes " + a.namePurged(paths) + caveat
		d.Diff = a.listPurged(label, paths)
	}
}

// readNames returns the names in the archive that Run will unpack, if it is on this machine.
// A check downloads nothing.
func (a *archive) readNames(ctx context.Context, v *view, isEarly bool) ([]string, bool) {
	var path string
	switch u, err := url.Parse(a.request.URL); {
	case a.keeps() && !v.fetch && a.request.Checksum.Hex != "":
		path = a.path
	case err == nil && u.Scheme == "file" && !isEarly: // an earlier resource may replace it
		path = u.Path
	default:
		return nil, false
	}
	file, err := a.openFile(path)
	if err != nil {
		return nil, false // Run reports it
	}
	defer file.Close() // it was read
	read, err := a.Unpack(ctx, file, nil, a.unpacking(v))
	return read.Names, err == nil
}

// findPurged returns the paths that go when a tree with these names takes the place of the old one.
func (t *attempt) findPurged(names []string) []string {
	if !t.purge || t.view.tree.Kind != disk.Directory {
		return nil
	}
	paths, _ := t.listTree(&t.view) // only the report lacks them
	return sortByLoss(subtract(paths, names), &t.view)
}

func (t *attempt) reportPurged(paths []string) {
	if len(paths) > 0 {
		t.effect.Reason = strings.Join(append(t.view.reasons, "purge removed "+t.namePurged(paths)), "; ")
		t.effect.Diff = t.listPurged("removed", paths)
	}
}

// listTree returns all paths in the tree, relative to it.
func (a *archive) listTree(v *view) ([]string, error) {
	paths, _, err := a.Disk.Contents(v.into, math.MaxInt)
	for i, path := range paths {
		paths[i] = strings.TrimPrefix(path, v.into+"/")
	}
	return paths, err
}

// subtract returns the paths without the names, and without the directories above these.
func subtract(paths, names []string) []string {
	stays := map[string]bool{".": true}
	for _, name := range names {
		for ; !stays[name]; name = filepath.Dir(name) {
			stays[name] = true
		}
	}
	return slices.DeleteFunc(paths, func(path string) bool { return stays[path] })
}

// namePurged names the paths for a reason. A directory stands for all that is in it.
func (a *archive) namePurged(paths []string) string {
	var top []string
	goes := map[string]bool{}
	for _, path := range paths { // a directory comes before its entries
		if goes[path] = true; !goes[filepath.Dir(path)] {
			top = append(top, path)
		}
	}
	named := strings.Join(top[:min(len(top), maxPurgeNamed)], ", ")
	if len(top) > maxPurgeNamed {
		named += fmt.Sprintf(" and %d more", len(top)-maxPurgeNamed)
	}
	return named + " from " + a.extract
}

// listPurged lists the paths for a diff.
func (a *archive) listPurged(label string, paths []string) (diff string) {
	for _, path := range paths[:min(len(paths), maxPurgeListed)] {
		diff += fmt.Sprintf("%s: %q\n", label, filepath.Join(a.extract, path))
	}
	if more := len(paths) - maxPurgeListed; more > 0 {
		diff += fmt.Sprintf("… and %d more below %q\n", more, a.extract)
	}
	return diff
}

// sortByLoss puts the paths at the top of the tree first, and on each level those that the last
// archive did not bring.
func sortByLoss(paths []string, v *view) []string {
	unpacked := map[string]int{}
	if v.last != nil {
		for _, word := range v.last.entries {
			name, _ := url.PathUnescape(word) // a wrong name changes only the order
			unpacked[name] = 1
		}
	}
	rank := func(path string) int {
		first, _, _ := strings.Cut(path, "/")
		return 2*strings.Count(path, "/") + unpacked[first]
	}
	slices.SortStableFunc(paths, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	return paths
}
