// Package disk describes paths of the machine: the state that was found at a
// path, the entry that should take its place, and the functions that read and
// change paths. It holds values only; providers/files has the functions.
package disk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"
)

// Kind is the kind of the entry at a path. A link is a link, whatever it leads to.
type Kind int

// The kinds of entries.
const (
	Missing Kind = iota
	Regular
	Directory
	Link
	Special // a device, a pipe or a socket
)

var kindNames = [...]string{"missing", "a file", "a directory", "a link", "a special file"}

// String returns the kind in words that fit behind "is".
func (k Kind) String() string { return kindNames[k] }

// Noun returns the name of the kind without an article.
func (k Kind) Noun() string { return strings.TrimPrefix(k.String(), "a ") }

// State is the entry that was found at a path.
type State struct {
	Kind   Kind
	Mode   uint32 // the twelve permission bits
	UID    uint32
	GID    uint32
	Size   int64
	Names  int    // number of hard links
	Target string // of a link
	Label  string // of SELinux; "" where that is off
	// Path is the path of the entry without links, "" when no link is on the way.
	Path string
	// Inode and Changed identify this version of the entry: every write and every
	// change of an attribute changes them. Changed is in nanoseconds.
	Inode   uint64
	Changed int64
	// LinkOwner is the user, other than root, whose link leads to this path. It is 0
	// without such a link: see CheckLinkOwner.
	LinkOwner uint32
	// Remains is the path of a temporary entry that a killed run left beside
	// this path. It is "" when there is no such entry.
	Remains string
}

// ErrMountPoint is the cause when a directory cannot be exchanged as a whole.
var ErrMountPoint = errors.New("it is a mount point, or has one in it: unpack without purge")

// ErrChangedMeanwhile is the cause when an entry differs from NewFile.Was.
var ErrChangedMeanwhile = errors.New("another process has changed it meanwhile, and the change is kept: run settle again")

// FindMountPoint returns the first obstacle that is a mount point, nil without one. It is
// certain that acting fails then, so a Check returns it as its error.
func FindMountPoint(obstacles []error) error {
	for _, err := range obstacles {
		if errors.Is(err, ErrMountPoint) {
			return err
		}
	}
	return nil
}

// IsOwnedBy reports whether an entry has the declared owner and group. nil accepts any.
func (s State) IsOwnedBy(uid, gid *uint32) bool {
	return (uid == nil || *uid == s.UID) && (gid == nil || *gid == s.GID)
}

// CheckLinkOwner returns an error when the link of another user leads root to a path,
// unless that user is the declared owner of the entry there.
func CheckLinkOwner(path string, linkOwner uint32, declared *uint32) error {
	if linkOwner == 0 || declared != nil && *declared == linkOwner {
		return nil
	}
	return fmt.Errorf("follow %s: a link of user %d is on the way, and he is not the declared owner: name the path without the link, or set owner", path, linkOwner)
}

// NewFile is the complete entry that Put creates at a path.
type NewFile struct {
	Kind    Kind                    // Regular, Directory or Link
	Content func(w io.Writer) error // writes the content of a file; nil: the file is empty
	Target  string                  // of a link
	Mode    *uint32                 // nil: Bits without those that the umask takes
	Bits    uint32                  // 0: 0666, for a directory 0777
	UID     *uint32                 // nil: the user that runs settle
	GID     *uint32                 // nil: the group that the directory and the system choose
	// Force allows the entry to replace a directory with all its contents, and
	// allows a directory to replace another kind of entry.
	Force bool
	// InPlace writes into the file that exists instead of replacing it. A crash can
	// leave a part of the content then. Attributes change only where they are set.
	InPlace bool
	// Parents creates missing directories above the path.
	Parents bool
	// SameParents gives these directories UID and GID, and also Mode if Kind is Directory.
	SameParents bool
	// Was is the state that the caller compared. Put fails when the entry has
	// changed since then. nil: no check.
	Was *State
	// Ready checks the finished file under its temporary name. An error keeps
	// the file from taking its place. nil: no check.
	Ready func(path string) error
	// Attributes are all extended attributes of a new file or directory. nil: a file
	// keeps those of the file that it replaces.
	Attributes map[string][]byte
	// Labelling chooses the SELinux label.
	Labelling Labelling
}

// IsWithin reports whether a path is a directory or inside of it. Both are absolute and
// clean. "" is in no directory, and no path is in "".
func IsWithin(path, dir string) bool {
	separator := "/"
	if !strings.HasPrefix(dir, separator) {
		separator = `\`
	}
	return dir != "" && strings.HasPrefix(path+separator, strings.TrimSuffix(dir, separator)+separator)
}

// Functions read and change absolute paths. Resource types receive them from
// the table of types, so that they can be tested without knowing the provider.
type Functions struct {
	// Look returns the state of a path itself; it does not follow a link there.
	Look func(path string) (State, error)
	// Follow returns the path that the link at a path leads to, without links. It
	// fails where another user may have planted a link on the way, unless the link
	// leads to a path of that user: then linkOwner names the user.
	Follow func(path string) (target string, linkOwner uint32, err error)
	// Real returns a path without links, as far as it exists. It is for comparing paths.
	Real func(path string) string
	// Open opens the regular file at a path for reading.
	Open func(path string) (io.ReadCloser, error)
	// OpenSource opens the file or directory that a path leads to for reading. It fails
	// where a link of another user leads root to files of others.
	OpenSource func(path string) (fs.File, error)
	// Attributes returns the extended attributes of the entry at a path that can be read.
	Attributes func(path string) map[string][]byte
	// Contents returns the first paths below a directory, at most limit of them,
	// and how many there are.
	Contents func(path string, limit int) (paths []string, total int, err error)
	// Obstacle returns why a change of the path would fail now, or nil.
	Obstacle func(path string) error
	// IsWritable reports whether settle may write into the file at a path.
	IsWritable func(path string) bool
	// Put creates n and moves it to the path in one step. Done reports whether
	// the path was replaced, also when err is set. Lost names the extended
	// attributes of the former file that could not be kept.
	Put func(path string, n NewFile) (done bool, lost []string, err error)
	// Adjust sets mode, owner and group where they are not nil.
	Adjust func(path string, mode, uid, gid *uint32) error
	// FindStrays walks the tree below a directory.
	FindStrays func(ctx context.Context, path string, s StraySearch) error
	// MayGive returns an error when settle lacks the right to give a file to this user
	// and group.
	MayGive func(uid, gid *uint32) error
	// Remove removes a path, and a directory with all its contents when tree is set.
	Remove func(path string, tree bool) (done bool, err error)
	// Sweep removes State.Remains.
	Sweep func(path string) error
	// Backup copies the entry at a path to the same path below dir.
	Backup func(path, dir string) error

	// FindDrift returns the SELinux type that an entry lacks, or "": the declared type, or else the one that
	// restorecon would set. It is nil where SELinux is off, and so are the next two.
	FindDrift func(path string, have State, declared string) (string, error)
	// Relabel gives an entry a former label or a type.
	Relabel func(path string, l Labelling) error
	// ExpectLabels names entries whose labels may be needed, so that the policy is asked once. Their paths have no links.
	ExpectLabels func(list func() []Entry)
}

// CheckOutsideState returns an error when a change of the entry at a path would change
// something in the state directory, over whichever links. removes says that the entry goes
// with all that is in it. Only the machine tells this: a manifest does not name all links.
func (f *Functions) CheckOutsideState(at, stateDir string, removes bool) error {
	if at == "" || stateDir == "" {
		return nil
	}
	dir, state := f.Real(path.Dir(at)), f.Real(stateDir)
	switch {
	case IsWithin(dir, state):
		return fmt.Errorf("%s is in the state directory of settle: choose another place", at)
	case removes && (at == stateDir || IsWithin(state, path.Join(dir, path.Base(at)))):
		return fmt.Errorf("the state directory of settle would be removed with %s: choose another place", at)
	}
	return nil
}
