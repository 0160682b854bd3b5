package archive

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// A foreign file is a regular file or a symlink that settle has not downloaded or unpacked. It goes to the backup before the
// archive replaces or removes it. A symlink is backed up only with `purge`. The last state has a stamp for each
// unpacked file, which is a short digest of its name, size and modification time. So recognizing an unpacked file does
// not need its content.

const stampLen = 8

func stamp(name string, info fs.FileInfo) string {
	return fingerprint(kit.FormatStamp(name, info))[:stampLen]
}

// stampFiles returns the concatenated stamps of the files that were just unpacked. It does so whatever `backup` says,
// because the next release may have the default again.
func (t *attempt) stampFiles(names []string) string {
	if !t.stage.RemembersState {
		return ""
	}
	var stamps strings.Builder
	for _, name := range names {
		if info, err := os.Lstat(filepath.Join(t.view.into, name)); err == nil && hasData(info) {
			stamps.WriteString(stamp(name, info))
		}
	}
	return stamps.String()
}

// parseStamps returns the set of stamps. l may be nil.
func (l *lastState) parseStamps() map[string]bool {
	set := map[string]bool{}
	for i := 0; l != nil && i+stampLen <= len(l.stamps); i += stampLen {
		set[l.stamps[i:i+stampLen]] = true
	}
	return set
}

// keepsBackups reports whether this run copies any file.
func (t *attempt) keepsBackups() bool {
	if t.backup != nil {
		return *t.backup
	}
	isForbidden := t.ForbidsCopies != nil && t.ForbidsCopies()
	return t.stage.RemembersState && t.BackupDir != "" && !isForbidden
}

// refuseUnsavedPurge returns an error if `purge` would remove a file in a run that has no state for its backup.
func (t *attempt) refuseUnsavedPurge(purged []string) error {
	if t.backup != nil || t.BackupDir != "" {
		return nil
	}
	for _, name := range purged {
		path := filepath.Join(t.view.into, name)
		if info, err := os.Lstat(path); err == nil && hasData(info) {
			return fmt.Errorf("purge would remove %s, and there is no state directory for a backup: "+
				"set backup: false to remove it without a backup", path)
		}
	}
	return nil
}

func (t *attempt) backUp(paths []string, isRemoval bool) error {
	if len(paths) > 0 && t.BackupDir == "" {
		return kit.ErrNoBackup
	}
	env := &kit.Env{
		Disk: t.Disk, Redact: t.Redact, RedactState: t.RedactState, StateDir: t.StateDir, BackupDir: t.BackupDir,
	}
	var usual, declared []string
	declaredEnv := env
	for _, path := range paths {
		if own := t.chooseEnv(env, path); own != env {
			declaredEnv, declared = own, append(declared, path)
		} else {
			usual = append(usual, path)
		}
	}
	if err := env.BackUpForeign(usual, isRemoval, &t.effect); err != nil {
		return err
	}
	return declaredEnv.BackUpForeign(declared, isRemoval, &t.effect)
}

// chooseEnv returns env, unless `backup: true` keeps the copy of path in another directory.
func (t *attempt) chooseEnv(env *kit.Env, path string) *kit.Env {
	if t.backup == nil {
		return env
	}
	return env.ForDeclaredBackup(path, t.isPrivate() || t.heldSecret(path))
}

// backUpKept backs up the file at path, if it is foreign or the resource has `backup: true`.
func (t *attempt) backUpKept(isRemoval bool) error {
	v := &t.view
	if v.kept.Kind != disk.Regular || v.kept.Size == 0 || !t.keepsBackups() {
		return nil
	}
	if t.backup == nil && (v.hasKnownFile(t.path) || t.heldSecret(t.path)) {
		return nil
	}
	return t.backUp([]string{t.path}, isRemoval)
}

// hasKnownFile reports whether the file at path is the archive of the last run.
func (v *view) hasKnownFile(path string) bool {
	if v.last == nil {
		return false
	}
	return v.last.version == fileVersion(path, v.kept) || v.keptSum != "" && v.keptSum == v.last.kept
}

// heldSecret reports whether another resource has put a secret into the file. Before the first unpacking, a declared
// secret does not count, because the file at that path is still somebody else's.
func (t *attempt) heldSecret(path string) bool {
	if t.findProof != nil && kit.ProvesSecret(t.findProof(model.PathObject(path))) {
		return true
	}
	wasUnpacked := t.view.last != nil && t.view.last.unpacked != ""
	return wasUnpacked && t.DeclaresSecret != nil && t.DeclaresSecret(path)
}

// backUpTree backs up the files that the staged tree replaces by other content, or that `purge` removes. names are the
// entries of the archive.
func (t *attempt) backUpTree(staged *os.Root, names []string) (err error) {
	if t.view.tree.Kind != disk.Directory || !t.keepsBackups() {
		return nil
	}
	if t.purge {
		if names, err = t.listTree(&t.view); err != nil {
			return err
		}
	}
	unpacked := t.view.last.parseStamps()
	var paths []string
	for _, name := range names {
		path := filepath.Join(t.view.into, name)
		info, err := os.Lstat(path)
		if err != nil || !hasData(info) {
			continue
		}
		if isLink(info) && !t.purge { // unpacking may write through the link, which then stays
			continue
		}
		isExempt := t.backup == nil && (unpacked[stamp(name, info)] || t.heldSecret(filepath.Join(t.extract, name)))
		if !isExempt && !t.isStaged(staged, name, info) {
			paths = append(paths, path)
		}
	}
	return t.backUp(paths, false)
}

func hasData(info fs.FileInfo) bool {
	return info.Mode().IsRegular() && info.Size() > 0 || isLink(info)
}

func isLink(info fs.FileInfo) bool { return info.Mode()&fs.ModeSymlink != 0 }

// isStaged reports whether the staged tree has the same content under name.
func (t *attempt) isStaged(staged *os.Root, name string, old fs.FileInfo) bool {
	if isLink(old) {
		want, errNext := staged.Readlink(name)
		got, errHave := os.Readlink(filepath.Join(t.view.into, name))
		return errNext == nil && errHave == nil && want == got
	}
	if info, err := staged.Lstat(name); err != nil || !info.Mode().IsRegular() || info.Size() != old.Size() {
		return false
	}
	next, err := staged.Open(name)
	if err != nil {
		return false
	}
	defer next.Close()
	have, err := t.Disk.Open(filepath.Join(t.view.into, name))
	if err != nil {
		return false
	}
	defer have.Close()
	want, errNext := kit.Digest(next)
	got, errHave := kit.Digest(have)
	return errNext == nil && errHave == nil && want == got
}
