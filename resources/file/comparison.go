package file

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// comparison is the state of one path beside its declaration, and the changes
// that are due.
type comparison struct {
	desired
	have          disk.State
	haveSum       download.Checksum // of the content there, where a download is declared
	replace       bool              // a new entry takes the place of this one
	remove        bool
	showsContent  bool    // the content changes, or all of it: it deserves a diff and a backup
	sensitive     bool    // the content is not shown
	heldSecret    bool    // the current content may have a secret that this run does not know; only Check sets it
	keepsContent  bool    // replace: false, of the resource or of another one for this path
	owner, group  string  // declared for this path
	uid, gid      *uint32 // declared; nil: not declared, or not known yet
	setype        string  // the SELinux type to set; "": none is due
	differences   []difference
	warnings      []string
	unknownOwners []error // declared users or groups that do not exist
	rival         *file   // another resource that declares the same entry; nil for none

	batch *files.Batch // only the Run of a tree sets it
}

// differs reports whether the path has to change.
func (c *comparison) differs() bool { return len(c.differences) > 0 }

// action returns the kind of the change.
func (c *comparison) action() model.Action {
	switch {
	case c.remove:
		return model.ActionRemove
	case c.have.Kind == disk.Missing && c.kind != disk.Missing:
		return model.ActionCreate
	}
	return model.ActionChange
}

func (c *comparison) add(property, text string) {
	c.differences = append(c.differences, difference{property: property, text: text})
}

// addChange adds a difference that is described as a change from have to want.
func (c *comparison) addChange(property, have, want string) {
	c.differences = append(c.differences, difference{property, property + " " + have + " → " + want, have, want})
}

// addKind adds the difference that the path has another kind than declared.
func (c *comparison) addKind(text string) {
	c.add(propKind, text)
}

// compare reads the state of one path and compares it with its declaration.
func (f *file) compare(ctx context.Context, p desired) (*comparison, error) {
	have, err := f.look(&p)
	if err != nil {
		return nil, err
	}
	if have.Path != "" {
		p.ahead.Distrust(model.PathObject(have.Path)) // an earlier resource may know it by that path
	}
	c := &comparison{desired: p, have: have, owner: f.owner, group: f.group, sensitive: f.sensitive, keepsContent: f.onlyCreate}
	isShared := f.leaveAttributes(c)
	if have.Remains != "" {
		c.add("", "a killed run left "+have.Remains)
	}
	if p.mustExist && have.Kind == disk.Directory {
		return c, nil
	}
	if err := f.compareEntry(ctx, c); err != nil {
		return nil, err
	}
	if p.kind != disk.Missing && (have.Kind == p.kind || c.replace) {
		if err := f.compareLabel(c); err != nil {
			return nil, err
		}
		f.compareAttributes(c)
	}
	if c.differs() && !p.mustExist && !isShared {
		c.rival = f.findRival(c)
	}
	if c.rival != nil && c.rival.base.FromPlaybook && f.base.FromPlaybook { // each acts at its place
		c.rival = nil
	}
	if c.rival != nil && f.recurse && p.path != f.path {
		return &comparison{desired: p, have: have}, nil // a declared resource wins over the copy
	}
	if err := f.checkEdited(c); err != nil || !c.differs() {
		return c, err
	}
	if f.isNearState(c.path) {
		err = f.w.Disk.CheckOutsideState(c.path, f.w.StateDir, c.remove || c.replace && have.Kind != disk.Missing)
		err = cmp.Or(err, f.checkStateItself(c.path))
	}
	if err == nil && f.recurse {
		err = f.w.checkPurged(c.path)
	}
	return c, err
}

// isNearState reports whether path is the state directory, is inside it or contains it. For all other paths, it saves
// resolving the symlinks once for each check.
func (f *file) isNearState(path string) bool {
	if f.w.StateDir == "" {
		return false
	}
	state, entry := f.w.Disk.Real(f.w.StateDir), filepath.Join(f.w.Disk.Real(filepath.Dir(path)), filepath.Base(path))
	return path == f.w.StateDir || disk.IsWithin(entry, state) || disk.IsWithin(state, entry)
}

// checkStateItself refuses a change of the state directory by a link or a copy. Only a
// resource that names the directory may change its owner and mode: that is no accident.
func (f *file) checkStateItself(path string) error {
	state := f.w.Disk.Real(f.w.StateDir)
	isNamed := !f.recurse && (f.path == f.w.StateDir || f.path == state)
	if isNamed || filepath.Join(f.w.Disk.Real(filepath.Dir(path)), filepath.Base(path)) != state {
		return nil
	}
	return fmt.Errorf("change %s: it is the state directory of settle; choose another place", path)
}

// compareEntry compares the kind of the entry at a path, then its content or target.
func (f *file) compareEntry(ctx context.Context, c *comparison) error {
	switch have := c.have; {
	case c.kind == disk.Missing:
		return f.compareMissing(c)
	case have.Kind != disk.Missing && c.keepsContent && have.Kind != c.kind:
		// replace: false accepts every kind of entry
	case have.Kind != c.kind:
		return f.compareKind(c)
	case c.kind == disk.Regular:
		return f.compareContent(ctx, c)
	case c.kind == disk.Link && have.Target != c.target && !c.keepsContent:
		c.replace, c.showsContent = true, true
		c.addChange(propTarget, have.Target, c.target)
	}
	return nil
}

// look returns the state of a path. It adapts the declaration to the entry there:
// attributes alone apply to every kind, and to the entry that a link leads to.
func (f *file) look(p *desired) (disk.State, error) {
	have, err := f.w.Disk.Look(p.path)
	if err == nil {
		err = f.checkLinkOwner(p.path, have.LinkOwner)
	}
	if err != nil {
		return have, err
	}
	if have.Kind == disk.Link && (p.keepKind || p.kind == disk.Directory && p.path == f.path) {
		if have, err = f.followLink(p, have); err != nil {
			return have, err
		}
	}
	if p.keepKind && have.Kind != disk.Missing && have.Kind != disk.Link {
		p.kind = have.Kind
	}
	return have, nil
}

// checkLinkOwner returns an error for a link of another user, unless he is the
// declared owner.
func (f *file) checkLinkOwner(path string, linkOwner uint32) error {
	if linkOwner == 0 {
		return nil
	}
	var declared *uint32
	if id, err := accounts.UID(f.owner); err == nil {
		declared = &id
	}
	return disk.CheckLinkOwner(path, linkOwner, declared)
}

// followLink makes a declaration apply to the entry that its link leads to, and
// returns the state of that entry. A link that should be a directory, and does not
// lead to one, stays the entry to replace.
func (f *file) followLink(p *desired, link disk.State) (disk.State, error) {
	path, linkOwner, err := f.w.Disk.Follow(p.path)
	if err == nil {
		err = f.checkLinkOwner(p.path, linkOwner)
	}
	if err != nil && !p.keepKind {
		return link, nil
	}
	if err != nil {
		return link, fmt.Errorf("%w: declare content or target to replace it", err)
	}
	have, err := f.w.Disk.Look(path)
	if err != nil || !p.keepKind && have.Kind != disk.Directory {
		return link, err
	}
	p.path = path
	return have, nil
}

// isEmptyForCCM reports whether a path is an empty directory that a CCM manifest
// removes without force, as CCM does.
func (f *file) isEmptyForCCM(path string) bool {
	if !f.base.CCM {
		return false
	}
	entries, err := os.ReadDir(path)
	return err == nil && len(entries) == 0
}

// compareMissing compares a path that is declared absent.
func (f *file) compareMissing(c *comparison) error {
	switch {
	case c.have.Kind == disk.Missing:
		return nil
	case c.have.Kind == disk.Directory && !f.force && !f.isEmptyForCCM(c.path):
		return fmt.Errorf("%s is a directory: only force: true removes it with all that is in it", c.path)
	}
	c.remove, c.showsContent = true, true
	c.addKind(c.have.Kind.String() + " is there")
	return nil
}

// compareKind compares a path that is missing or has another kind than declared.
func (f *file) compareKind(c *comparison) error {
	c.replace, c.showsContent = true, true
	switch {
	case c.have.Kind == disk.Missing:
		c.addKind(c.have.Kind.String())
		return nil
	case c.have.Kind == disk.Special:
		return fmt.Errorf("%s is a device, a pipe or a socket, which settle never replaces: remove it first", c.path)
	case c.have.Kind == disk.Directory && !f.force:
		return fmt.Errorf("%s is a directory: to put something into it, add a name to the path; only force: true replaces it with all that is in it", c.path)
	case c.kind == disk.Directory && !f.force:
		return fmt.Errorf("%s is %s: only force: true replaces it by a directory", c.path, c.have.Kind)
	case c.have.Kind == disk.Link:
		c.addKind(fmt.Sprintf("a link to %s → %s", c.have.Target, c.kind))
	default:
		c.addKind(fmt.Sprintf("%s → %s", c.have.Kind, c.kind))
	}
	return nil
}

// compareContent compares the content of a regular file.
func (f *file) compareContent(ctx context.Context, c *comparison) error {
	if !c.hasContent() || c.keepsContent {
		return nil
	}
	same, err := false, error(nil)
	if c.download != nil {
		same, err = f.hasDownload(ctx, c)
	} else {
		same, err = f.sameContent(ctx, c)
	}
	if err != nil || same {
		return err
	}
	c.replace, c.showsContent = true, true
	c.add(propContent, "content differs")
	return nil
}

// compareAttributes compares owner, group and mode. For a new entry it only
// resolves the declared owner and group.
func (f *file) compareAttributes(c *comparison) {
	isNew, before := c.have.Kind != c.kind, len(c.differences)
	c.uid = c.compareID(propOwner, model.UserObject(c.owner), c.have.UID, accounts.UserName)
	c.gid = c.compareID(propGroup, model.GroupObject(c.group), c.have.GID, accounts.GroupName)
	// with setuid or setgid, a new owner would lend his rights to a program that he has not chosen
	if len(c.differences) > before && c.mode == nil && c.kind == disk.Regular && c.have.Mode&setID != 0 {
		c.mode = new(c.have.Mode &^ setID)
	}
	switch {
	case c.symbolic != nil && isNew:
		c.mode = new(c.symbolic.apply(f.firstMode(c), c.kind))
	case c.symbolic != nil:
		c.mode = new(c.symbolic.apply(*cmp.Or(c.mode, &c.have.Mode), c.kind))
	}
	if !isNew && c.mode != nil && *c.mode != c.have.Mode {
		c.addChange(propMode, fmt.Sprintf("%04o", c.have.Mode), fmt.Sprintf("%04o", *c.mode))
	}
	if c.kind == disk.Regular && c.have.Kind == disk.Regular && c.have.Names > 1 && c.differs() && !f.inPlace {
		c.replace = true // the other hard links may belong to another owner: they must not change
		c.warnings = append(c.warnings, c.path+" has other names (hard links): they keep what they have")
	}
}

// compareID compares an owner or a group and returns the declared id. It
// returns nil when no id is declared, and when the name does not exist yet.
func (c *comparison) compareID(property string, declared model.Object, have uint32, name func(id uint32) string) *uint32 {
	if declared.Name == "" {
		return nil
	}
	id, err := accounts.ForeseeID(c.ahead, declared)
	if c.have.Kind == c.kind && (id == nil || *id != have) {
		from := name(have)
		if from == declared.Name { // the account is going to get another id
			from = strconv.FormatUint(uint64(have), 10)
		}
		c.addChange(property, from, declared.Name)
	}
	if id == nil && err == nil && c.have.Kind == c.kind && name(have) == strconv.FormatUint(uint64(have), 10) {
		c.ahead.Distrust(declared) // the new account may get the id that the entry has
	}
	if err != nil {
		c.unknownOwners = append(c.unknownOwners, err)
	}
	return id
}

// newFile returns the entry that takes the path's place. When it replaces an
// entry of its own kind, it keeps the owner and mode that are not declared. A file
// that is written in place keeps them by itself.
func (c *comparison) newFile(inPlace bool) disk.NewFile {
	n := disk.NewFile{Kind: c.kind, Target: c.target, Mode: c.mode, Bits: c.bits, InPlace: inPlace, UID: c.uid, GID: c.gid}
	if n.Mode == nil && !(inPlace && c.have.Kind == c.kind) {
		n.Mode = c.defaultMode
	}
	n.Was = &c.have
	if c.have.Kind != c.kind || n.InPlace {
		return n
	}
	if c.mode == nil {
		n.Mode = &c.have.Mode
	}
	if n.UID == nil {
		n.UID = &c.have.UID
	}
	if n.GID == nil {
		n.GID = &c.have.GID
	}
	return n
}
