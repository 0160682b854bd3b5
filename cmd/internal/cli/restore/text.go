package restore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/providers/journal"
)

// describeItems returns a line for each item, omitting unchanged parent directories.
func describeItems(items []backup.Item) string {
	var b strings.Builder
	for _, item := range items {
		if item.IsAbove && (item.Status == backup.Listed || item.Status == backup.Unchanged) {
			continue
		}
		if item.Status != backup.Listed {
			fmt.Fprintf(&b, "%-10s", item.Status)
		}
		b.WriteString(escape.Text(strings.ReplaceAll(item.Path, "\n", `\n`)))
		if item.Kind == disk.Directory {
			b.WriteString("/")
		}
		b.WriteString(describeItem(&item) + "\n")
	}
	return b.String()
}

func describeItem(item *backup.Item) string {
	switch a := item.Attributes; {
	case item.Err != nil:
		return ": " + escape.Text(item.Err.Error())
	case item.Status == backup.Exists:
		return ": --force replaces it"
	case item.Status == backup.Unchanged:
		return ""
	case item.Kind == disk.Link:
		return " (a link)"
	case a == nil:
		return ""
	default:
		return fmt.Sprintf(" (mode %04o, owner %d:%d%s)", a.Mode, a.UID, a.GID, escape.Text(strings.Join(append([]string{""}, item.Disowned...), "; ")))
	}
}

// lacksAttributes reports whether the backup has no file metadata for an item.
func lacksAttributes(items []backup.Item) bool {
	return slices.ContainsFunc(items, func(item backup.Item) bool { return item.Attributes == nil && !item.IsAbove })
}

// countLeft returns how many items were not restored.
func countLeft(items []backup.Item) (n int) {
	for _, item := range items {
		if item.Status == backup.Exists || item.Status == backup.Failed {
			n++
		}
	}
	return n
}

// nameManifests maps each run to the suffix ", of MANIFEST". It returns nil unless the runs belong to several manifests.
func nameManifests(stateDir string, runs []string) map[string]string {
	words, manifests := map[string]string{}, map[string]bool{}
	for _, run := range runs {
		if manifest := journal.FindManifestOf(stateDir, run); manifest != "" {
			words[run], manifests[manifest] = ", of "+escape.Text(manifest), true
		}
	}
	if len(manifests) < 2 {
		return nil
	}
	return words
}

// describeRuns returns a line for the backup of each run.
func describeRuns(stateDir string, found places, runs []string) string {
	var b strings.Builder
	manifests := nameManifests(stateDir, runs)
	for _, run := range runs {
		var entries int
		var size int64
		for _, dir := range found[run] {
			if kept, n := backup.Measure(dir); kept != nil {
				entries, size = entries+n, size+kept.Bytes
			}
		}
		if entries > 0 {
			fmt.Fprintf(&b, "%s  %s, %s%s\n", escape.Text(run), model.CountNoun(entries, "entry"), download.Size(size), manifests[run])
		}
		if dumps, bytes := listDumps(found[run][0]); len(dumps) > 0 { // dumps are in the state, which comes first
			fmt.Fprintf(&b, "%s  %s, %s%s\n", escape.Text(run), model.CountNoun(len(dumps), "dump"), download.Size(bytes), manifests[run])
		}
	}
	return b.String()
}
