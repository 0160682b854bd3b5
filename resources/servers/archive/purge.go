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
	"github.com/settle-cm/settle/providers/servers/unpack"
)

// Limits on how many paths removed by `purge` are shown.
const (
	maxPurgeNamed  = 10  // in Decision.Reason
	maxPurgeListed = 100 // in Decision.Diff
)

// showPurge adds the paths that `purge` would remove to a plan's decision. Run computes its own list.
func (a *archive) showPurge(ctx context.Context, v *view, d *model.Decision, ask model.Ask) {
	unpacks := v.unpack || v.fetch && a.request.Checksum.Hex == "" // without a checksum, the download may be a different archive
	if !a.purge || !unpacks || v.tree.Kind != disk.Directory {
		return
	}
	// An empty SharedWork keeps a saved plan valid if the list changes, as when an application writes a log into the
	// directory.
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
	if names, ok := a.readNames(ctx, v, ask.Planned.Early); ok {
		paths, label, caveat = subtract(paths, names), "removed", ""
	}
	if paths = sortByLoss(paths, v); len(paths) > 0 {
		d.Reason += "; purge removes " + a.namePurged(paths) + caveat
		d.Diff = a.listPurged(label, paths)
	}
}

// readNames lists the archive that Run will unpack, if it is already on this host. Check never downloads.
func (a *archive) readNames(ctx context.Context, v *view, isEarly bool) ([]string, bool) {
	var path string
	switch u, err := url.Parse(a.request.URL); {
	case a.keeps() && !v.fetch && a.request.Checksum.Hex != "":
		path = a.path
	case err == nil && u.Scheme == "file" && !isEarly: // if isEarly, an earlier resource may still replace the file
		path = u.Path
	default:
		return nil, false
	}
	file, err := a.openFile(path)
	if err != nil {
		return nil, false // Run reports the error
	}
	defer file.Close()
	read, err := unpack.Unpack(ctx, file, nil, a.unpacking(v))
	return read.Names, err == nil
}

// findPurged returns the existing paths that `purge` removes when an archive with these names is unpacked.
func (t *attempt) findPurged(names []string) []string {
	if !t.purge || t.view.tree.Kind != disk.Directory {
		return nil
	}
	paths, _ := t.listTree(&t.view) // backUpTree returns the error, if there is a backup
	return sortByLoss(subtract(paths, names), &t.view)
}

func (t *attempt) reportPurged(paths []string) {
	if len(paths) > 0 {
		t.effect.Reason = strings.Join(append(t.view.reasons, "purge removed "+t.namePurged(paths)), "; ")
		t.effect.Diff = t.listPurged("removed", paths)
	}
}

// listTree returns all paths in the extraction directory, relative to it.
func (a *archive) listTree(v *view) ([]string, error) {
	paths, _, err := a.Disk.Contents(v.into, math.MaxInt)
	for i, path := range paths {
		paths[i] = strings.TrimPrefix(path, v.into+"/")
	}
	return paths, err
}

// subtract removes names and their parent directories from paths.
func subtract(paths, names []string) []string {
	stays := map[string]bool{".": true}
	for _, name := range names {
		for ; !stays[name]; name = filepath.Dir(name) {
			stays[name] = true
		}
	}
	return slices.DeleteFunc(paths, func(path string) bool { return stays[path] })
}

// namePurged summarizes purged paths for Decision.Reason, omitting the contents of purged directories.
func (a *archive) namePurged(paths []string) string {
	var top []string
	goes := map[string]bool{}
	for _, path := range paths { // a directory comes before its entries
		if goes[path] = true; !goes[filepath.Dir(path)] {
			top = append(top, path)
		}
	}
	return model.ListSome(top, maxPurgeNamed) + " from " + a.extract
}

// listPurged formats purged paths for Decision.Diff.
func (a *archive) listPurged(label string, paths []string) (diff string) {
	for _, path := range paths[:min(len(paths), maxPurgeListed)] {
		diff += fmt.Sprintf("%s: %q\n", label, filepath.Join(a.extract, path))
	}
	if more := len(paths) - maxPurgeListed; more > 0 {
		diff += fmt.Sprintf("… and %d more below %q\n", more, a.extract)
	}
	return diff
}

// sortByLoss sorts purged paths by depth. At each depth, paths that did not come from the previous archive are first.
func sortByLoss(paths []string, v *view) []string {
	unpacked := map[string]int{}
	if v.last != nil {
		for _, word := range v.last.entries {
			name, _ := url.PathUnescape(word) // an error only affects the order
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
