package user

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// planNewHome adds the flags for the home of a new user, and returns its path.
func (c *comparison) planNewHome(defaults passwd.Defaults) (string, error) {
	home := cmp.Or(c.home, path.Join(defaults.Homes, c.name))
	if !c.makesHome() && !c.needsHome() {
		c.flags = append(c.flags, "--no-create-home")
		return home, nil
	}
	found, err := c.lookAtHome(home)
	if err != nil {
		return "", err
	}
	if found.Kind == disk.Missing && c.makesHome() {
		c.flags = append(c.flags, "--create-home")
		c.leaveEntry(model.Outcome{Object: model.PathObject(home), Directory: true}, defaults.HomeMode)
		c.leaveSkeleton(home, defaults.Skeleton)
		return home, nil
	}
	c.flags = append(c.flags, "--no-create-home")
	c.adoptHome(home, found)
	return home, nil
}

// adoptHome handles a home that exists before its user is created. Removing a user keeps the home, so reusing the owner's
// uid gives a recreated user the files back.
func (c *comparison) adoptHome(home string, found disk.State) {
	declared, isDeclared := c.db.DeclaredDirectory(home)
	switch owner := passwd.FormatID(found.UID); {
	case found.Kind == disk.Missing, c.uid != nil && *c.uid == found.UID, found.UID == 0 && isDeclared:
	case found.UID == 0:
		c.Warn(fmt.Sprintf("%s exists and belongs to root, so %s cannot write to it: "+
			"declare the directory with file, and set its owner", home, c.name))
	case !c.makesHome():
	case c.uid == nil && found.UID >= firstHuman && c.table.UserOf(found.UID) == nil && !c.db.IsReserved("uid", found.UID):
		c.flags, c.formerUID = append(c.flags, "--uid", owner), &found.UID
	case declared.Owner != c.name:
		c.Warn(fmt.Sprintf("%s exists and belongs to uid %s: give it to %s with chown", home, owner, c.name))
	}
}

// leaveSkeleton records the files that useradd copies into a new home as planned state.
func (c *comparison) leaveSkeleton(home string, skeleton []passwd.Copied) {
	for _, entry := range skeleton {
		outcome := model.Outcome{Object: model.PathObject(path.Join(home, path.Base(entry.Path))), Unknown: true}
		if entry.Mode.IsRegular() && !c.ahead.ChangesBelow(path.Dir(entry.Path)) {
			outcome.Unknown, outcome.Content = false, func() (string, error) {
				f, err := c.env.ReadFile(nil, entry.Path)
				return f.Text, err
			}
		}
		c.leaveEntry(outcome, uint32(entry.Mode.Perm()))
	}
}

// lookAtHome stats a home directory. It follows symlinks only if root owns them.
func (u *user) lookAtHome(home string) (disk.State, error) {
	found, err := u.env.Disk.Look(home)
	linkOwner := found.LinkOwner
	if err == nil && linkOwner == 0 && found.Kind == disk.Link {
		var target string
		if target, linkOwner, err = u.env.Disk.Follow(home); err == nil {
			found, err = u.env.Disk.Look(target)
		}
	}
	if linkOwner != 0 {
		err = fmt.Errorf("refusing to follow %s: a link on the way belongs to %s", home, accounts.UserName(linkOwner))
	}
	return found, err
}

// repairsHome reports whether to create an existing user's missing home. Many system accounts have none, so the default of
// `create_home` is not enough.
func (u *user) repairsHome() bool {
	return u.makesHome() && (u.createHome != nil || u.home != "" || u.needsHome())
}

// keyState is the state of a home and of its ssh keys.
type keyState struct {
	home, directory, file disk.State
	lines                 []string
}

// readHome stats the home, and reads authorized_keys if `ssh_keys` is set. It follows no symlink inside the home.
func (u *user) readHome(home string) (s keyState, err error) {
	if s.home, err = u.lookAtHome(home); err != nil || !u.hasKeys || s.home.Kind != disk.Directory {
		return s, err
	}
	directory := path.Join(home, keyDirectory)
	if s.directory, err = u.lookFor(directory, disk.Directory); err != nil || s.directory.Kind == disk.Missing {
		return s, err
	}
	file := path.Join(directory, keyFile)
	if s.file, err = u.lookFor(file, disk.Regular); err != nil || s.file.Kind == disk.Missing {
		return s, err
	}
	r, err := u.env.Disk.Open(file)
	if err != nil {
		return s, err
	}
	defer r.Close()
	text, err := kit.ReadText(r, file, s.file.Size)
	s.lines = sshkeys.Lines(text)
	return s, err
}

// lookFor stats a path, and fails if it is a symlink or exists with another kind.
func (u *user) lookFor(at string, kind disk.Kind) (disk.State, error) {
	found, err := u.env.Disk.Look(at)
	switch {
	case err != nil:
	case found.Kind == disk.Link || found.LinkOwner != 0:
		err = fmt.Errorf("refusing to follow %s: it is a link, and the user may have made it; remove the link", at)
	case found.Kind != disk.Missing && found.Kind != kind:
		err = fmt.Errorf("%s is %s, not %s: remove it", at, found.Kind, kind)
	}
	return found, err
}

func (c *comparison) compareHome(home string) error {
	if !c.hasKeys && !c.repairsHome() && !c.needsHome() {
		return nil
	}
	s, err := c.readHome(home)
	switch {
	case err != nil:
		return err
	case s.home.Kind == disk.Missing && c.repairsHome():
		if c.Action != model.ActionCreate {
			c.Action, c.Causes = model.ActionChange, append(c.Causes, model.Cause{Kind: model.CauseMissing, Object: c.Account, Property: "its home"})
			c.Show("+", "directory "+home)
			c.leaveEntry(model.Outcome{Object: model.PathObject(home), Directory: true}, directoryMode)
		}
	case s.home.Kind != disk.Directory && len(c.keys) > 0:
		return fmt.Errorf("ssh_keys needs a home, and %s is %s: set home, or create_home: true", home, s.home.Kind)
	case s.home.Kind != disk.Directory && c.keyPair != "":
		return fmt.Errorf("ssh_key_pair needs a home, and %s is %s: set home, or create_home: true", home, s.home.Kind)
	}
	return c.compareSSH(home, s)
}

func (c *comparison) compareSSH(home string, s keyState) error {
	if c.managesKeys(s) {
		c.compareKeys(path.Join(home, keyDirectory), s)
	}
	if c.hasKeys {
		c.checkAccess(home)
	}
	if err := c.refuseEditor(home); err != nil || c.keyPair == "" {
		return err
	}
	return c.comparePair(home)
}

// refuseEditor fails if another resource also writes authorized_keys. The loader misses such a conflict if it cannot
// predict the home.
func (c *comparison) refuseEditor(home string) error {
	if !c.hasKeys || c.Owner == nil {
		return nil
	}
	file := path.Join(home, keyDirectory, keyFile)
	switch other, _ := model.ParseRef(c.Owner(model.PathObject(file))); {
	case other.Type == "line" || other.Type == "block":
		return fmt.Errorf("ssh_keys is the whole content of %s, which %s edits: declare all keys in one place", file, other)
	case other.Type == "file" && home != c.assumeHome():
		return fmt.Errorf("ssh_keys is the whole content of %s, which %s declares too: drop one, or set home: %s if it has no content", file, other, home)
	}
	return nil
}

func (c *comparison) compareKeys(directory string, s keyState) {
	file, before := path.Join(directory, keyFile), len(c.Causes)
	c.compareAttributes(directory, s.directory, directoryMode)
	c.compareAttributes(file, s.file, fileMode)
	c.noteLabelByHand(directory, s.directory)
	gone, added := sshkeys.Without(s.lines, c.keys), sshkeys.Without(c.keys, s.lines)
	if len(gone)+len(added) > 0 {
		cause := model.Cause{Kind: model.CauseDiffers, Object: c.Account, Property: "ssh_keys"}
		if c.Action == model.ActionCreate {
			cause.Kind, cause.To = model.CauseInitial, fmt.Sprint(len(c.keys))
		}
		c.Causes = append(c.Causes, cause)
	}
	c.noteKeys(len(added) > 0)
	for _, key := range gone {
		c.Show("-", "key "+key)
	}
	for _, key := range added {
		c.Show("+", "key "+key)
	}
	if len(c.Causes) > before {
		c.Action = cmp.Or(c.Action, model.ActionChange)
		c.leaveEntry(model.Outcome{Object: model.PathObject(directory), Directory: true}, directoryMode)
		c.leaveEntry(model.Outcome{Object: model.PathObject(file), Content: func() (string, error) { return c.keyText(), nil }}, fileMode)
	}
}

// compareAttributes compares a path's owner, mode and SELinux label. sshd ignores keys that others can modify.
func (c *comparison) compareAttributes(at string, found disk.State, mode uint32) {
	differs := func(property, from, to string) { c.Differs(property+" of "+path.Base(at), from, to) }
	if found.Kind == disk.Missing || c.Action == model.ActionCreate {
		return
	}
	if found.UID != c.have.UID {
		differs("owner", accounts.UserName(found.UID), c.name)
	}
	if found.Mode != mode {
		differs("mode", fmt.Sprintf("%04o", found.Mode), fmt.Sprintf("%04o", mode))
	}
	want, err := c.findDrift(at, found)
	if err != nil {
		c.Warn(err.Error())
	} else if want != "" {
		differs("label", disk.TypeOf(found.Label), want)
	}
}

// leaveEntry records the planned state of a file or directory owned by the user.
func (c *comparison) leaveEntry(outcome model.Outcome, mode uint32) {
	outcome.Values = map[string]string{"owner": c.name, "group": c.primaryGroup(), "mode": fmt.Sprintf("%04o", mode)}
	c.Leaves = append(c.Leaves, outcome)
}

func (u *user) keyText() string { return strings.Join(slices.Concat(u.keys, []string{""}), "\n") }

// finishHome writes the home, authorized_keys and the key pair.
func (u *user) finishHome(ctx context.Context, t *passwd.Table, effect *model.Effect) error {
	err := u.writeHome(t, effect)
	if account := t.User(u.name); err == nil && account != nil && u.keyPair != "" {
		return u.writePair(ctx, account, effect)
	}
	return err
}

// writeHome creates or updates the home and authorized_keys. It rereads them first, since useradd or usermod may have
// changed them.
func (u *user) writeHome(t *passwd.Table, effect *model.Effect) error {
	account := t.User(u.name)
	if account == nil || !u.hasKeys && !u.repairsHome() {
		return nil
	}
	home := path.Clean(account.Home)
	s, err := u.readHome(home)
	if err == nil && s.home.Kind == disk.Missing && u.repairsHome() {
		err = u.put(home, account, effect, disk.NewFile{Kind: disk.Directory, Mode: new(directoryMode), Parents: true, Was: &s.home})
	}
	if err != nil || !u.managesKeys(s) {
		return err
	}
	directory := path.Join(home, keyDirectory)
	if s.directory.Kind == disk.Missing {
		err = u.put(directory, account, effect, disk.NewFile{Kind: disk.Directory, Mode: new(directoryMode), Was: &s.directory})
	} else if !isPrivate(s.directory, account, directoryMode) {
		effect.Began, err = true, u.env.Disk.Adjust(directory, new(directoryMode), &account.UID, &account.GID)
	}
	if err == nil {
		err = u.relabelDirectory(directory, s.directory, effect)
	}
	if err != nil {
		return err
	}
	return u.writeKeys(path.Join(directory, keyFile), s, account, effect)
}

func (u *user) writeKeys(file string, s keyState, account *passwd.User, effect *model.Effect) error {
	want, err := u.findDrift(file, s.file)
	if err != nil || want == "" && u.hasRightKeys(s, account) {
		return err
	}
	// Always create a new file: the old one may be a hard link to another user's file.
	return u.put(file, account, effect, disk.NewFile{
		Kind: disk.Regular, Mode: new(fileMode), Was: &s.file, Content: copyText(u.keyText()), Labelling: disk.Labelling{Type: want},
	})
}

// managesKeys reports whether authorized_keys must be written. An empty `ssh_keys` does not create the file.
func (u *user) managesKeys(s keyState) bool {
	return u.hasKeys && (len(u.keys) > 0 || s.file.Kind != disk.Missing)
}

// put creates a file or directory owned by account.
func (u *user) put(at string, account *passwd.User, effect *model.Effect, n disk.NewFile) error {
	if n.Was.Remains != "" {
		if err := u.env.Disk.Sweep(at); err != nil {
			return err
		}
	}
	n.UID, n.GID = &account.UID, &account.GID
	n.Labelling.Type, n.Labelling.ByPolicy = cmp.Or(n.Labelling.Type, u.findSetype(at)), u.labelsByPolicy
	done, _, err := u.env.Disk.Put(at, n)
	effect.Began = effect.Began || done
	return err
}

func (u *user) hasRightKeys(s keyState, account *passwd.User) bool {
	return isPrivate(s.file, account, fileMode) && len(sshkeys.Without(s.lines, u.keys))+len(sshkeys.Without(u.keys, s.lines)) == 0
}

func isPrivate(found disk.State, account *passwd.User, mode uint32) bool {
	return found.UID == account.UID && found.Mode == mode
}
