//go:build linux || darwin

package files

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
)

// notCopied lists attributes that belong to a content: the kernel drops the first
// when a file is written, and signs the content with the others.
var notCopied = []string{"security.capability", "security.ima", "security.evm"}

// copyAttributes copies the extended attributes of the former file to a new one:
// access lists, the SELinux context, attributes of users. It returns the
// attributes that were refused. The new file has the old access list or none: the
// one that it has inherited from its directory may let more users in.
func (p *parent) copyAttributes(file *os.File, base string, mode *uint32) (lost []string, err error) {
	st, err := p.stat(base)
	if err != nil || kind(&st) != disk.Regular {
		return nil, nil
	}
	to, hasList := int(file.Fd()), false
	from, err := openRetry(p.fd, base, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, setList(to, accessList, nil) // its attributes cannot be read either
	}
	defer unix.Close(from)
	for _, name := range listAttributes(from) {
		if slices.Contains(notCopied, name) {
			continue
		}
		value, err := readAttribute(from, name)
		if err != nil {
			continue // it is gone, or may not be read
		}
		if name == accessList && mode != nil {
			value = limitAccess(value, *mode)
		}
		if err := setAttribute(to, name, value); err != nil {
			lost = append(lost, name+": "+err.Error())
		} else if name == accessList {
			hasList = true
		}
	}
	if hasList {
		return lost, nil
	}
	return lost, setList(to, accessList, nil)
}

// ReadAttributes returns the extended attributes of the entry at a path that can be read, without the kernel's signatures.
func ReadAttributes(path string) map[string][]byte {
	found := map[string][]byte{}
	names, _ := readGrowing(func(buf []byte) (int, error) { return unix.Llistxattr(path, buf) }) // nil without attributes
	for name := range strings.FieldsFuncSeq(string(names), func(r rune) bool { return r == 0 }) {
		value, err := readGrowing(func(buf []byte) (int, error) { return unix.Lgetxattr(path, name, buf) })
		if err == nil && name != "security.ima" && name != "security.evm" {
			found[name] = value
		}
	}
	return found
}

// restoreAttributes gives a new file or directory these extended attributes, and no others but those
// of the security modules. It returns the attributes that were refused.
func (m *newEntry) restoreAttributes(wanted map[string][]byte) (lost []string) {
	if wanted == nil || m.hold < 0 {
		return nil
	}
	for _, name := range listAttributes(m.hold) {
		if _, ok := wanted[name]; !ok && !strings.HasPrefix(name, "security.") {
			_ = unix.Fremovexattr(m.hold, name) // what the file system insists on stays
		}
	}
	for name, value := range wanted {
		if err := setAttribute(m.hold, name, value); err != nil {
			lost = append(lost, name+": "+err.Error())
		}
	}
	return lost
}

// setAttribute sets an attribute that differs. Setting an equal one may need more rights.
func setAttribute(fd int, name string, value []byte) error {
	if has, err := readAttribute(fd, name); err == nil && bytes.Equal(has, value) {
		return nil
	}
	return unix.Fsetxattr(fd, name, value, 0)
}

// The attributes that hold the access list of an entry, and the list that a directory
// passes on to new entries.
const (
	accessList  = "system.posix_acl_access"
	defaultList = "system.posix_acl_default"
)

// setList sets one of these lists. nil removes it, and so does a list that cannot be written
// here: in a user namespace it may name users that have no number.
func setList(fd int, name string, list []byte) (err error) {
	if list != nil {
		if err = setAttribute(fd, name, list); errors.Is(err, unix.EINVAL) {
			return setList(fd, name, nil)
		}
	} else if _, missing := readAttribute(fd, name); missing == nil {
		err = unix.Fremovexattr(fd, name)
	}
	if err != nil {
		return fmt.Errorf("keep the access list: %w", err)
	}
	return nil
}

// KeepAccessList gives a new file the access list of the file at a path that it is going
// to replace, so none if that has none. The mode of the new file stays as it is.
func KeepAccessList(file *os.File, path string) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	list, _ := readGrowing(func(buf []byte) (int, error) { return unix.Lgetxattr(path, accessList, buf) }) // nil without one
	return setList(int(file.Fd()), accessList, limitAccess(list, uint32(info.Mode().Perm())))
}

// hasOwnAttributes reports whether the entry at a path has an extended attribute that a backup lacks.
func hasOwnAttributes(path string) bool {
	names, _ := readGrowing(func(buf []byte) (int, error) { return unix.Llistxattr(path, buf) }) // nil without attributes
	return len(names) > 0 && string(names) != labelAttribute+"\x00"
}

// limitAccess returns an access list as a change of the mode would leave it. The
// new file has its stricter mode later than its list, and the users in the list
// must not open it before.
func limitAccess(list []byte, mode uint32) []byte {
	const header, size = 4, 8 // bytes of a version, and of an entry: tag, permissions, id
	const owner, group, mask, other = 0x01, 0x04, 0x10, 0x20
	list = slices.Clone(list)
	bits := map[byte]uint32{owner: mode >> 6, group: mode >> 3, mask: mode >> 3, other: mode}
	for at := header; at+size <= len(list); at += size {
		if list[at] == mask {
			delete(bits, group) // the mask limits the group
		}
	}
	for at := header; at+size <= len(list); at += size {
		if b, ok := bits[list[at]]; ok {
			list[at+2] = byte(b & 7)
		}
	}
	return list
}

func listAttributes(fd int) []string {
	buf, err := readGrowing(func(buf []byte) (int, error) { return unix.Flistxattr(fd, buf) })
	if err != nil {
		return nil // no attributes on this file system
	}
	var names []string
	for name := range bytes.SplitSeq(buf, []byte{0}) {
		if len(name) > 0 {
			names = append(names, string(name))
		}
	}
	return names
}

func readAttribute(fd int, name string) ([]byte, error) {
	return readGrowing(func(buf []byte) (int, error) { return unix.Fgetxattr(fd, name, buf) })
}

// readGrowing calls read with a larger buffer until the value fits.
func readGrowing(read func([]byte) (int, error)) ([]byte, error) {
	for size := 256; ; size *= 4 {
		buf := make([]byte, size)
		n, err := read(buf)
		if err == nil {
			return buf[:n], nil
		}
		if !errors.Is(err, unix.ERANGE) || size > 1<<20 {
			return nil, err
		}
	}
}
