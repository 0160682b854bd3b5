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

// record lies among the lists. apt removes unknown files there after every update that
// succeeds, and after no other: as long as the record exists, it is true.
var record = sources.Record{
	Path:     listsDir + "/settle-updated",
	Patterns: []string{"/etc/apt/sources.list", "/etc/apt/sources.list.d/*.list", "/etc/apt/sources.list.d/*.sources"},
}

// verified names the files of repository resources in which findSkipped has found no fault. It
// outlasts the update of another program, which would not have noticed one.
var verified = sources.Record{Path: "/var/lib/apt/settle-verified", Patterns: []string{"/etc/apt/sources.list.d/*.sources"}}

// Update reads the package index anew. A source that cannot be reached is an error: by default
// apt-get goes on with the old lists, and says that it succeeded.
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

// suggestDownload adds advice to the error of a repository whose vendor has changed the key since
// the download. Nothing in the old keyring announces that.
func suggestDownload(err error, output string) error {
	const keyrings = "/etc/apt/keyrings/settle-*.asc"
	if names, _ := filepath.Glob(keyrings); len(names) == 0 || !untrusted().MatchString(output) { // the pattern is well-formed
		return err
	}
	return fmt.Errorf("%w; to download the key of a repository resource again, delete its %s", err, strings.Replace(keyrings, "*", "NAME", 1))
}

// untrusted matches the complaints of gpgv and of sqv about the key of a signature.
var untrusted = model.Pattern(`(NO_PUBKEY|Missing key|EXPKEYSIG|Signing key on) ([0-9A-F]+)`)

// explainSignature adds the key to the error of an update. apt calls a repository unsigned
// whenever it does not accept the signature.
func explainSignature(err error, output string) error {
	m := untrusted().FindStringSubmatch(output)
	switch {
	case m == nil || strings.Contains(err.Error(), m[2]):
		return err
	case m[1] == "EXPKEYSIG":
		return fmt.Errorf("%w: the key %s has expired", err, m[2])
	case m[1] == "Signing key on": // "is not bound": it has expired, or its own signature is too weak
		return fmt.Errorf("%w: apt does not accept the key %s as it is stored", err, m[2])
	}
	return fmt.Errorf("%w: the signature needs the key %s", err, m[2])
}

// listFiles returns the lists of packages that apt has downloaded.
func listFiles() []string {
	names, _ := filepath.Glob(listsDir + "/*_Packages*") // the pattern is well-formed
	releases, _ := filepath.Glob(listsDir + "/*Release")
	return append(names, releases...)
}

// ChangedSources returns the files below /etc/apt whose repositories the index may lack.
func (Manager) ChangedSources() []packages.Source {
	changed := record.Changed(sources.ChangeTime(listsDir))
	for _, s := range verified.Changed(time.Time{}) {
		if isDeclared(s.Path) && !slices.Contains(changed, s) {
			changed = append(changed, s)
		}
	}
	return changed
}

// IndexTime returns when the package index was last read successfully, the zero time
// without an index.
func (Manager) IndexTime() time.Time {
	info, err := os.Stat(listsDir)
	if err != nil || len(listFiles()) == 0 {
		return time.Time{}
	}
	newest := info.ModTime()
	if partial, err := os.Stat(listsDir + "/partial"); err == nil && partial.ModTime().After(newest) {
		newest = partial.ModTime() // apt-get update touches it also when nothing is new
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

// IndexStamp returns a text that changes whenever Offers may answer otherwise: with
// the lists, and with the files that say which sources and versions count.
func (m Manager) IndexStamp() string {
	return m.Files(listsDir, listsDir+"/partial", "/etc/apt/*", "/etc/apt/*.d/*")
}
