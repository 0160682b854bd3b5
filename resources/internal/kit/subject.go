package kit

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// PathReverserName is the name of the model.Reverser that snapshots and restores one file, directory or symlink.
const PathReverserName = "path"

// gates matches the paths where a change can lock users out. It is compiled lazily, because most runs never use it.
var gates = sync.OnceValue(func() *regexp.Regexp {
	const (
		access  = `ssh|dropbear|sudo|doas|pam|security|passwd|shadow|g(roup|shadow)|nsswitch|login\.|nologin|shells|sssd|hosts\.(allow|deny)|selinux|fail2ban`
		network = `ufw|firewalld|nftables|iptables|ip6tables|network|Network|netplan|dhcp|wireguard|wg-quick|openvpn|sysctl`
		folders = `/etc/(default/|sysconfig/|conf\.d/|init\.d/|systemd/)?|.*/systemd/system/([^/]+\.wants/)?(systemd-)?`
	)
	return regexp.MustCompile(`^(` + folders + `)(` + access + `|` + network + `)|/\.ssh(/|$)|^/(root|home(/[^/]+)?)$`)
})

// PathSubject returns the undo target for an absolute path, excluding a directory's contents. Symlinks in parent
// directories are resolved, because a run may change one file under two names, and a symlink may later point elsewhere.
func PathSubject(path string) model.UndoTarget {
	name := filepath.Join(files.Real(filepath.Dir(path)), filepath.Base(path))
	s := model.UndoTarget{Object: model.PathObject(name), Reverser: PathReverserName, Account: findKeyOwner(path)}
	s.IsGate = s.Account != "" || gates().MatchString(path) || name != path && gates().MatchString(name)
	return s
}

// The values of UndoTarget.Detail for a path.
const (
	WrittenInPlace = "in_place" // undo also writes the content in place
	HoldsData      = "data"     // settle only creates the file; undo keeps it if a program wrote to it
	Removed        = "removed"  // the change only removes the path
)

// Limits on what undo saves of one file or one removed tree.
const (
	maxKeptBytes   = 256 << 20
	MaxKeptEntries = 10_000
)

// AddParents adds the missing parent directories of path to r, so that undo removes them again.
func (e *Env) AddParents(r *model.Reversal, path string) {
	for dir := filepath.Dir(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if have, err := e.Disk.Look(dir); err != nil || have.Kind != disk.Missing {
			break
		}
		r.Targets = append(r.Targets, PathSubject(dir))
	}
}

// AddLoss adds a path that will be replaced or removed to r, with everything below it. If that cannot be saved, it marks
// the change as irreversible.
func (e *Env) AddLoss(r *model.Reversal, s model.UndoTarget, have disk.State) {
	subjects, size, count := []model.UndoTarget{s}, have.Size, 0
	var below []string
	var err error
	hasSpecial := have.Kind == disk.Special
	if have.Kind == disk.Directory {
		below, count, err = e.Disk.Contents(s.Name, MaxKeptEntries)
	}
	for _, path := range below {
		found, _ := e.Disk.Look(path) // taking the snapshot reports the error
		entry := PathSubject(path)
		entry.HasSecret = s.HasSecret
		subjects, size = append(subjects, entry), size+found.Size
		hasSpecial = hasSpecial || found.Kind == disk.Special
	}
	if hasSpecial {
		r.Lasting = "it removes a device, a pipe or a socket"
	}
	switch {
	case err != nil:
		r.Lasting = "it removes " + s.Name + ", which cannot be listed"
	case count > MaxKeptEntries:
		r.Lasting = fmt.Sprintf("it removes more than %d entries in %s", MaxKeptEntries, s.Name)
	case size > maxKeptBytes:
		r.Lasting = fmt.Sprintf("it replaces or removes more than %d MiB in %s", maxKeptBytes>>20, s.Name)
	default:
		r.Targets = append(r.Targets, subjects...)
	}
}

// AttributeSubject returns the undo target for a change of owner or mode. It excludes a file's content, which a program may
// be writing.
func AttributeSubject(path string, kind disk.Kind) model.UndoTarget {
	s := PathSubject(path)
	if kind == disk.Regular || kind == disk.Special {
		s.Part = model.PartAttributes
	}
	return s
}

// Reversal returns what undo must snapshot before f is written, or nil if ask.NeedsReversal is false.
func (w Writer) Reversal(ask model.Ask, f File, hasSecret bool) *model.Reversal {
	if !ask.NeedsReversal {
		return nil
	}
	s := PathSubject(f.place())
	if f.target != "" {
		link := PathSubject(f.Path)
		s.Account, s.IsGate = cmp.Or(link.Account, s.Account), link.IsGate || s.IsGate
	}
	s.HasSecret = hasSecret
	if w.InPlace {
		s.Detail = WrittenInPlace
	}
	r := &model.Reversal{Targets: []model.UndoTarget{s}}
	if w.Parents {
		w.AddParents(r, f.place())
	}
	return r
}

// findKeyOwner returns the user that an authorized_keys file belongs to, or "" for other paths.
func findKeyOwner(path string) string {
	const keys = "authorized_"
	dir, name := filepath.Dir(path), filepath.Base(path)
	switch {
	case strings.HasPrefix(filepath.Base(dir), keys): // such as /etc/ssh/authorized_keys/ana
		return name
	case !strings.HasPrefix(name, keys) || filepath.Base(dir) != ".ssh":
		return ""
	}
	home := filepath.Dir(dir)
	if found, _ := files.Look(home); found.UID != 0 { // for a missing or root-owned home, use the directory name
		return accounts.UserName(found.UID)
	}
	return filepath.Base(home)
}
