package survey

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/servers/credentials"
	"github.com/settle-cm/settle/resources/servers/dpkg"
)

func (f *file) owner() string { return accounts.UserName(f.UID) }
func (f *file) group() string { return accounts.GroupName(f.GID) }

// read returns a file's content. On error it reports the file as unreadable and returns nil. It does not follow a symlink
// that a user has swapped in.
func (s *survey) read(name string) []byte {
	content, err := s.readQuietly(name)
	if err != nil {
		s.addUnread(name, err)
		return nil
	}
	return content
}

// readQuietly is like read, but returns the error instead of reporting it, which would show even with -q.
func (s *survey) readQuietly(name string) ([]byte, error) {
	r, err := s.env.Disk.Open(name)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(io.LimitReader(r, maxNamedBytes))
}

// dateRule attributes a file that was not written by hand to dpkg or the OS image, by its timestamp.
func (s *survey) dateRule(f *file) model.SurveyRule {
	if f.Written().After(s.Since) {
		return model.AsideDpkg
	}
	return model.AsideImage
}

func (s *survey) isWrittenByHand(f *file) bool {
	if f.Born.IsZero() {
		return s.isByHand(f.path, f.Changed)
	}
	return s.isByHand(f.path, f.Written()) || s.isByHand(f.path, f.Born)
}

// judgeFile records a file or symlink as a finding or remark, or else returns the rule that filters it out.
func (s *survey) judgeFile(f *file) model.SurveyRule {
	_, isConffile := s.db.Conffiles[f.path]
	isTouched := s.isWrittenByHand(f) || s.isByHand(f.path, f.Changed)
	switch {
	case identity().MatchString(f.path), personalKey().MatchString(f.path):
		return s.judgeIdentity(f, isTouched)
	case f.Kind == disk.Regular && (isConffile || strings.HasPrefix(f.path, pamPrefix)):
		return s.judgeRecorded(f)
	case isTouched:
		return s.judgeTouched(f, model.FoundNew, "no package has it")
	case s.db.Holders(f.path) != nil:
		return model.AsidePackage
	case f.Kind == disk.Regular && f.Size > 0 && f.Written().After(s.Since) && s.db.IsDoubtful(f.path, f.Written()):
		return s.judgeTouched(f, model.FoundUnsure, "a package may have written it")
	}
	return s.dateRule(f)
}

func (s *survey) judgeIdentity(f *file, isTouched bool) model.SurveyRule {
	if !isTouched || neverCopied().MatchString(f.path) {
		return model.AsideDerived
	}
	s.Identity = append(s.Identity, model.Remark{ID: f.path, Reason: "it belongs to this machine alone"})
	return ""
}

func (s *survey) judgeTouched(f *file, kind model.FindingKind, reason string) model.SurveyRule {
	switch {
	case f.Kind == disk.Link:
		s.addFile(f, model.FoundNew, "link to "+f.target)
	case f.Size > maxFileBytes:
		s.addData(f.path, "it is larger than 1 MiB")
	case s.db.FindSum(f.path) != "":
		return s.judgeRecorded(f)
	case dataFile().MatchString(f.path) && !disk.IsWithin(f.path, "/etc"):
		s.addData(f.path, "its name suggests data")
	default:
		f.content = s.read(f.path)
		if s.isCopy(f) {
			return model.AsideCopy
		}
		if f.content != nil {
			s.addFile(f, kind, reason)
		}
	}
	return ""
}

// isCopy reports whether a file is a copy from /etc/skel or of a packaged file. The latter counts only if dpkg's log does
// not cover the write; otherwise the admin made the copy.
func (s *survey) isCopy(f *file) bool {
	skeleton, err := os.ReadFile("/etc/skel/" + path.Base(f.path))
	if err == nil && path.Dir(f.path) != "/etc/skel" && bytes.Equal(skeleton, f.content) {
		return true
	}
	return len(f.content) > 0 && !s.db.IsLogged(f.Written()) && s.db.FindCopy(dpkg.Sum(f.content)) != ""
}

const pamPrefix = "/etc/pam.d/common-"

// judgeRecorded classifies a file of a package by its recorded checksum, owner and mode, and records any difference.
func (s *survey) judgeRecorded(f *file) model.SurveyRule {
	content := s.read(f.path)
	isSame := dpkg.Sum(content) == s.db.FindSum(f.path)
	kind, isPAM := strings.CutPrefix(f.path, pamPrefix)
	if isPAM && !isSame {
		isSame = s.db.IsGeneratedPAM(kind, string(content)) && !s.isSurelyByHand(f, f.Written())
	}
	hasNewRights := s.isSurelyByHand(f, f.Changed) && !f.hasStockRights(content)
	switch {
	case content == nil:
	case isSame && hasNewRights:
		s.addFile(f, model.FoundChanged, "its owner or mode was changed")
	case isSame:
		return model.AsideChecksum
	case !f.Changed.After(s.Since):
		return model.AsideImage
	case dpkg.Sum(content) == s.db.Conffiles[f.path].UCFSum && !hasNewRights:
		f.content = content
		s.addFile(f, model.FoundUnsure, "differs from its template; the installer may have set that")
	default:
		f.content = content
		s.addFile(f, model.FoundChanged, "differs from its package")
	}
	return ""
}

// hasStockRights reports whether the file's owner and mode look like a package's defaults. This is a guess, since dpkg
// records neither.
func (f *file) hasStockRights(content []byte) bool {
	if model.FindGrantor(f.path) == "sudo" && f.Mode == 0o440 {
		return f.UID == 0 && f.GID == 0
	}
	isDisabled := bytes.HasPrefix(content, []byte("#!")) && f.Mode&0o100 == 0
	return f.hasUsualRights() && !isDisabled
}

// isSurelyByHand is a stricter isByHand for weak evidence. If dpkg's log does not cover t, t must be over an hour after the
// file's creation, so that a slow install is not mistaken for an edit.
func (s *survey) isSurelyByHand(f *file, t time.Time) bool {
	return s.isByHand(f.path, t) && (s.db.IsLogged(t) || !f.Born.IsZero() && t.Sub(f.Born) > time.Hour)
}

func (s *survey) addFile(f *file, kind model.FindingKind, reason string) *finding {
	found := s.add(model.PathObject(f.path), model.Ref{Type: "file", Name: f.path}, kind, reason)
	found.file, found.needs = f, listParents(f.path)
	if f.UID != 0 {
		found.needs = append(found.needs, model.UserObject(f.owner()))
	}
	if f.GID != 0 {
		found.needs = append(found.needs, model.GroupObject(f.group()), model.UserObject(f.group()))
	}
	return found
}

func listParents(name string) (dirs []model.Object) {
	for dir := path.Dir(name); dir != "/"; dir = path.Dir(dir) {
		dirs = append(dirs, model.PathObject(dir))
	}
	return dirs
}

// declareFile fills in the draft resource for a file, directory or symlink.
func (s *survey) declareFile(ctx context.Context, found *finding) {
	f := found.file
	switch {
	case f.Kind == disk.Missing:
		set(found, "ensure", "absent")
		return
	case f.Kind == disk.Link:
		set(found, "ensure", "link")
		set(found, "target", f.target)
	case f.Kind == disk.Directory:
		set(found, "ensure", "directory")
	case f.content == nil:
	case s.declareLines(ctx, found):
		if f.hasUsualRights() && !found.exposesSecret() || s.cover.present[f.path] != nil {
			return
		}
		found.drafts = append(found.drafts, model.Draft{Type: "file", Name: f.path})
	default:
		found.drafts[0].Content = &model.Content{Bytes: f.content, Secret: s.explainSecret(f.path, s.dropStock(ctx, f))}
		if model.FindGrantor(f.path) == "sudo" {
			set(found, "validate", "/usr/sbin/visudo -cf %")
		}
	}
	s.declareRights(found)
}

func (s *survey) declareRights(found *finding) {
	f := found.file
	if f.Kind != disk.Link {
		setUnless(found, "owner", f.owner(), "root")
		setUnless(found, "group", f.group(), "root")
		set(found, "mode", fmt.Sprintf("%04o", f.Mode)) // always set, since git does not preserve the source file's mode
	}
	if found.Kind != model.FoundChanged && s.mayLackDirectory(found) {
		set(found, "parents", true)
	}
	for name := range s.env.Disk.Attributes(f.path) {
		if strings.HasPrefix(name, "system.posix_acl") || name == "security.capability" {
			found.Notes = []string{"its ACL or capabilities are not declared"}
		}
	}
}

// mayLackDirectory reports whether the file's parent directory may be missing on a new host, with no resource to create it.
func (s *survey) mayLackDirectory(found *finding) bool {
	dir := path.Dir(found.file.path)
	holders := s.db.Holders(dir)
	isPackage := func(o model.Object) bool { return o.Kind == model.ObjectPackage }
	isMade := s.byObject[model.PathObject(dir)] != nil || s.speakers[dir+"/"] != nil || holders != nil && (holders[0].IsBasic || slices.ContainsFunc(found.requires, isPackage))
	return !isMade && dir != unitDir && !slices.Contains([]string{"/", "/usr/local", "/home"}, path.Dir(dir))
}

// addParents captures the unvisited parent directories whose owner or mode differs from what `parents: true` would create.
func (s *survey) addParents(name string) {
	for _, o := range listParents(name) {
		dir := &file{Dated: dates(o.Name), path: o.Name}
		if s.byObject[o] == nil && !s.visited[dir.path] && !dir.hasUsualRights() && s.isNewDirectory(dir) && !s.isImplied(dir) && path.Dir(dir.path) != "/" {
			found := s.addFile(dir, model.FoundNew, "")
			found.isUnlisted, found.isBeside = true, true
		}
	}
}

func isPrivate(name string) bool {
	isHidden := dates(name).Mode&0o004 == 0
	for _, dir := range listParents(name) {
		isHidden = isHidden || dates(dir.Name).Mode&0o001 == 0
	}
	return isHidden && !alwaysPrivate().MatchString(name)
}

func (s *survey) isSecretLine(name, line string) bool {
	return credentials.HasSecretName(name) || isPrivate(name) && !credentials.IsPlainSetting(line) || s.secrets.Judge(line) != ""
}
