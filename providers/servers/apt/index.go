package apt

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/providers/internal/sources"
)

// record tracks the last index update. It is stored among apt's lists, where apt deletes unknown files after every
// successful update, and only then. So the record is accurate as long as it exists.
var record = sources.Record{
	Path:     listsDir + "/settle-updated",
	Patterns: []string{"/etc/apt/sources.list", "/etc/apt/sources.list.d/*.list", "/etc/apt/sources.list.d/*.sources"},
}

// verified lists the source files of repository resources that passed findSkipped. Unlike record, it survives an apt-get
// update by another program, which would not run that check.
var verified = sources.Record{Path: "/var/lib/apt/settle-verified", Patterns: []string{"/etc/apt/sources.list.d/*.sources"}}

// Update runs apt-get update. An unreachable source is an error; by default apt-get would keep the old lists and report
// success.
func (m Manager) Update(ctx context.Context, r packages.Request, stage model.Stage) (model.Exit, error) {
	all, changed := record.List(), m.ChangedSources()
	if err := record.Begin(m.IndexTime(), all, changed); err != nil {
		return model.Exit{}, err
	}
	exit, err := m.change(ctx, r, stage, "apt-get", "-q", "-o", "APT::Update::Error-Mode=any", "update")
	switch {
	case err == nil:
		lacking, lack := m.findSkipped(ctx, changed)
		if err := cmp.Or(record.Succeed(all, lacking), verified.Succeed(all, lacking)); err != nil {
			return exit, err
		}
		return exit, sources.Unread(lacking, lack)
	case ctx.Err() != nil || m.IsLocked(err):
		return exit, err
	}
	err = suggestDownload(explainSignature(err, exit.Output), exit.Output)
	unread := slices.DeleteFunc(changed, func(s packages.Source) bool { return m.hasLists(ctx, s.Path) })
	if len(unread) == 0 {
		if lacking, lack := m.findSkipped(ctx, m.ChangedSources()); lack != nil {
			return exit, sources.Unread(lacking, lack)
		}
	}
	return exit, sources.Unread(unread, err)
}

// suggestDownload adds a hint to download the repository's key again, if err is a signature error. A vendor may have
// rotated the key, which cannot be detected from the old keyring.
func suggestDownload(err error, output string) error {
	const keyrings = "/etc/apt/keyrings/settle-*.asc"
	if names, _ := filepath.Glob(keyrings); len(names) == 0 || !untrusted().MatchString(output) { // the pattern is well-formed
		return err
	}
	return fmt.Errorf("%w; to download the key of a repository resource again, delete its %s", err, strings.Replace(keyrings, "*", "NAME", 1))
}

// untrusted matches the errors of gpgv and sqv about a signing key.
var untrusted = model.Pattern(`(NO_PUBKEY|Missing key|EXPKEYSIG|Signing key on) ([0-9A-F]+)`)

// explainSignature adds the signing key's id to an update error. apt reports a repository as unsigned whenever it rejects
// the signature.
func explainSignature(err error, output string) error {
	m := untrusted().FindStringSubmatch(output)
	switch {
	case m == nil || strings.Contains(err.Error(), m[2]):
		return err
	case m[1] == "EXPKEYSIG":
		return fmt.Errorf("%w: the key %s has expired", err, m[2])
	case m[1] == "Signing key on": // "is not bound": the key expired, or its self-signature is too weak
		return fmt.Errorf("%w: apt does not accept the key %s as it is stored", err, m[2])
	}
	return fmt.Errorf("%w: the signature needs the key %s", err, m[2])
}

// listFiles returns the Packages and Release files that apt has downloaded.
func listFiles() []string {
	names, _ := filepath.Glob(listsDir + "/*_Packages*") // the pattern is well-formed
	releases, _ := filepath.Glob(listsDir + "/*Release")
	return append(names, releases...)
}

// ChangedSources returns the source files below /etc/apt whose repositories may be missing from the index.
func (Manager) ChangedSources() []packages.Source {
	changed := record.Changed(sources.ChangeTime(listsDir))
	for _, s := range verified.Changed(time.Time{}) {
		if isDeclared(s.Path) && !slices.Contains(changed, s) {
			changed = append(changed, s)
		}
	}
	return changed
}

// IndexTime returns the time of the last successful index update, or the zero time if there is no index.
func (Manager) IndexTime() time.Time {
	info, err := os.Stat(listsDir)
	if err != nil || len(listFiles()) == 0 {
		return time.Time{}
	}
	newest := info.ModTime()
	if partial, err := os.Stat(listsDir + "/partial"); err == nil && partial.ModTime().After(newest) {
		newest = partial.ModTime() // apt-get update touches partial even if nothing is new
	}
	switch last, _ := record.Time(); {
	case last.IsZero() || last.After(newest):
		return newest
	case last.Unix() <= 1: // no update has succeeded yet
		return time.Time{}
	default:
		return last
	}
}

// IndexStamp returns a cache key for Offers. It changes with apt's lists, sources and preferences.
func (m Manager) IndexStamp() string {
	return m.Files(listsDir, listsDir+"/partial", "/etc/apt/*", "/etc/apt/*.d/*")
}
