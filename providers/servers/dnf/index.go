package dnf

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/providers/internal/sources"
)

var (
	// caches are the directories where dnf and dnf5 cache each repository's index.
	caches = []string{"/var/cache/dnf", "/var/cache/libdnf5"}
	record = sources.Record{
		Path:     "/var/cache/dnf/settle-updated",
		Patterns: []string{"/etc/yum.repos.d/*.repo", "/etc/distro.repos.d/*.repo", "/usr/share/dnf5/repos.d/*.repo", "/etc/dnf/repos.override.d/*.repo"},
	}
)

// indexesOf returns glob patterns for the files that dnf touches whenever it checks a repository. The cache directory is
// named ID-HASH, with a hash of the URL.
func indexesOf(id string) []string {
	patterns := make([]string, len(caches))
	for i, cache := range caches {
		patterns[i] = cache + "/" + id + "-" + strings.Repeat("?", 16) + "/repodata/*primary.xml*"
	}
	return patterns
}

// checkTime returns when dnf last checked any repository whose id matches the glob pattern id.
func checkTime(id string) time.Time {
	var newest time.Time
	for _, pattern := range indexesOf(id) {
		names, _ := filepath.Glob(pattern) // a malformed id matches nothing
		for _, name := range names {
			if info, err := os.Stat(name); err == nil && info.ModTime().After(newest) {
				newest = info.ModTime()
			}
		}
	}
	return newest
}

// Update refreshes the package index. Like a transaction, it accepts the signing key that a repository specifies.
func (m Manager) Update(ctx context.Context, _ packages.Request, stage model.Stage) (model.Exit, error) {
	all, changed := record.List(), m.ChangedSources()
	if err := record.Begin(m.IndexTime(), all, changed); err != nil {
		return model.Exit{}, err
	}
	exit, err := m.change(ctx, stage, m.enable([]string{"dnf", "-y", "--setopt=exit_on_lock=True", "--refresh", "makecache"})...)
	unread := slices.DeleteFunc(changed, m.isRead)
	switch {
	case err == nil && len(unread) > 0 && skipped().MatchString(exit.Output):
		exit.Warnings = append(exit.Warnings, "dnf could not read a repository of "+unread[0].Path+", and goes on without it (skip_if_unavailable)")
		return exit, record.Succeed(all, unread)
	case err == nil: // any repository still without an index is disabled in another file
		return exit, record.Succeed(all, nil)
	case ctx.Err() != nil || m.IsLocked(err):
		return exit, err
	}
	return exit, sources.Unread(unread, err)
}

// ChangedSources returns the .repo files whose repositories may be missing from the index.
func (m Manager) ChangedSources() []packages.Source {
	changed := record.Changed(checkTime("*"))
	if len(m.Enabled) > 0 { // other updates recorded these files, but skipped their disabled repositories
		changed = slices.DeleteFunc(record.List(), func(s packages.Source) bool { return !slices.Contains(changed, s) && len(m.listEnabled(s)) == 0 })
	}
	return slices.DeleteFunc(changed, m.isRead)
}

// listEnabled returns the ids in m.Enabled that a .repo file defines.
func (m Manager) listEnabled(s packages.Source) []string {
	text, _ := os.ReadFile(s.Path) // a missing file defines no repository
	return slices.DeleteFunc(slices.Clone(m.Enabled), func(id string) bool { return !strings.Contains("\n"+string(text), "\n["+id+"]") })
}

// isRead reports whether dnf has checked every enabled repository in a .repo file since the file was written.
func (m Manager) isRead(s packages.Source) bool {
	text, _ := os.ReadFile(s.Path) // a missing file defines no repository
	written := sources.ChangeTime(s.Path)
	return !slices.ContainsFunc(append(parseEnabled(string(text)), m.listEnabled(s)...), func(id string) bool { return checkTime(id).Before(written) })
}

// parseEnabled returns the ids of the enabled repositories in a .repo file. They are glob patterns, because an id may
// contain variables such as $basearch.
func parseEnabled(text string) []string {
	var ids []string
	inEnabled := false
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "["):
			id, _, _ := strings.Cut(line[1:], "]")
			ids, inEnabled = append(ids, variable().ReplaceAllString(id, "*")), true
		case inEnabled && disabled().MatchString(line):
			ids, inEnabled = ids[:len(ids)-1], false
		}
	}
	return ids
}

var (
	skipped  = model.Pattern(`(?m)^(Ignoring repositories|>>> )`)
	variable = model.Pattern(`\$\{?\w+\}?`)
	disabled = model.Pattern(`(?i)^enabled\s*=\s*(0|no|false|off)$`)
)

// IndexTime returns the time of the last successful index update, or the zero time if there is no index.
func (m Manager) IndexTime() time.Time {
	newest := checkTime("*")
	for _, id := range m.Enabled { // ordinary updates do not refresh these repositories
		if checked := checkTime(id); !checked.IsZero() && checked.Before(newest) {
			newest = checked
		}
	}
	switch last, failedSince := record.Time(); {
	case !failedSince || last.After(newest):
		return newest
	case last.Unix() <= 1: // no update has succeeded yet
		return time.Time{}
	default: // newest is misleading: a failed update still touches some repositories
		return last
	}
}

// IndexStamp returns a cache key for Offers. It changes with the cached index, the repository files and dnf's
// configuration.
func (m Manager) IndexStamp() string {
	return m.Files(slices.Concat(indexesOf("*"), record.Patterns, []string{"/etc/dnf/*", "/etc/dnf/modules.d/*", versionlock})...)
}
