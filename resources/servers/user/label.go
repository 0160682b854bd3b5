package user

import (
	"path"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// expectLabels registers the user's key paths, so that one SELinux policy query covers all users.
func (u *user) expectLabels() {
	if u.env.Disk.ExpectLabels == nil || !u.hasKeys || !u.labelsByPolicy {
		return
	}
	u.env.Disk.ExpectLabels(func() []disk.Entry {
		directory := path.Join(u.env.Disk.Real(u.assumeHome()), keyDirectory)
		return []disk.Entry{{Path: directory, Kind: disk.Directory}, {Path: path.Join(directory, keyFile), Kind: disk.Regular}}
	})
}

// findSetype returns the SELinux type that a file resource declares for a path, or "". Files in .ssh use the directory's
// type, since no file resource can declare them.
func (u *user) findSetype(at string) string {
	if path.Base(path.Dir(at)) == keyDirectory {
		at = path.Dir(at)
	}
	if u.env.Setypes != nil {
		if declared, ok := u.env.Setypes.Load(at); ok {
			return declared.(string)
		}
	}
	return ""
}

// findDrift returns the SELinux type to set on authorized_keys or .ssh, or "" if no change is needed.
func (u *user) findDrift(at string, found disk.State) (string, error) {
	declared := u.findSetype(at)
	isLeftToFile := declared != "" && found.Kind == disk.Directory
	if found.Label == "" || isLeftToFile || declared == "" && !u.labelsByPolicy {
		return "", nil
	}
	return u.env.Disk.FindDrift(at, found, declared)
}

// noteLabelByHand adds a note if .ssh has the type ssh_home_t although the policy specifies another. This does not count as
// drift.
func (c *comparison) noteLabelByHand(at string, found disk.State) {
	const forSSHD = "ssh_home_t"
	if disk.TypeOf(found.Label) != forSSHD || !c.labelsByPolicy || c.findSetype(at) != "" {
		return
	}
	found.Label = ""                                // makes FindDrift return the policy's type
	usual, _ := c.env.Disk.FindDrift(at, found, "") // compareAttributes reports the error
	if usual != "" && usual != forSSHD {
		c.Note(at + " keeps the type " + forSSHD + ", but restorecon would set " + usual +
			": declare a selinux_context for it")
	}
}

// relabelDirectory corrects the SELinux type of .ssh.
func (u *user) relabelDirectory(at string, found disk.State, effect *model.Effect) error {
	want, err := u.findDrift(at, found)
	if err != nil || want == "" {
		return err
	}
	effect.Began = true
	return u.env.Disk.Relabel(at, disk.Labelling{Type: want})
}
