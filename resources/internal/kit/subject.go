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

// PathReverserName is the name of the reverser that describes one entry of a file system.
const PathReverserName = "path"

// gates matches the paths whose change can close a login. Most runs never ask.
var gates = sync.OnceValue(func() *regexp.Regexp {
	const (
		access  = `ssh|dropbear|sudo|doas|pam|security|passwd|shadow|g(roup|shadow)|nsswitch|login\.|nologin|shells|sssd|hosts\.(allow|deny)|selinux|fail2ban`
		network = `ufw|firewalld|nftables|iptables|ip6tables|network|Network|netplan|dhcp|wireguard|wg-quick|openvpn|sysctl`
		folders = `/etc/(default/|sysconfig/|conf\.d/|init\.d/|systemd/)?|.*/systemd/system/([^/]+\.wants/)?(systemd-)?`
	)
	return regexp.MustCompile(`^(` + folders + `)(` + access + `|` + network + `)|/\.ssh(/|$)|^/(root|home(/[^/]+)?)$`)
})

// PathSubject returns the subject for the entry at an absolute path. It does not include what is below a directory.
// Its name has no link on the way: a run may change one file under two names, and a link may lead elsewhere later.
func PathSubject(path string) model.Subject {
	name := filepath.Join(files.Real(filepath.Dir(path)), filepath.Base(path))
	s := model.Subject{Object: model.PathObject(name), Reverser: PathReverserName, Account: findKeyOwner(path)}
	s.IsGate = s.Account != "" || gates().MatchString(path) || name != path && gates().MatchString(name)
	return s
}

// The values of Subject.Detail for a path.
const (
	WrittenInPlace = "in_place" // its content returns in place too
	HoldsData      = "data"     // settle only creates the file, and it stays when a program has written to it
	Removed        = "removed"  // the change only removes it
)

// The most that an undo keeps of one file or one removed tree.
const (
	maxKeptBytes   = 256 << 20
	MaxKeptEntries = 10_000
)

// AddParents adds the missing directories above a path to a reversal.
func (e *Env) AddParents(r *model.Reversal, path string) {
	for dir := filepath.Dir(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if have, err := e.Disk.Look(dir); err != nil || have.Kind != disk.Missing {
			break
		}
		r.Subjects = append(r.Subjects, PathSubject(dir))
	}
}

// AddLoss adds an entry that is replaced or removed to a reversal, and all that is below it.
func (e *Env) AddLoss(r *model.Reversal, s model.Subject, have disk.State) {
	subjects, size, count := []model.Subject{s}, have.Size, 0
	var below []string
	var err error
	hasSpecial := have.Kind == disk.Special
	if have.Kind == disk.Directory {
		below, count, err = e.Disk.Contents(s.Name, MaxKeptEntries)
	}
	for _, path := range below {
		found, _ := e.Disk.Look(path) // Describe reports the error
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
		r.Subjects = append(r.Subjects, subjects...)
	}
}

// AttributeSubject returns the subject for a change of owner or mode. It leaves out the content of a
// file, which a program may be writing.
func AttributeSubject(path string, kind disk.Kind) model.Subject {
	s := PathSubject(path)
	if kind == disk.Regular || kind == disk.Special {
		s.Part = model.PartAttributes
	}
	return s
}

// Reversal returns the reversal of writing a file, or nil when the walk needs none.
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
	r := &model.Reversal{Subjects: []model.Subject{s}}
	if w.Parents {
		w.AddParents(r, f.place())
	}
	return r
}

// findKeyOwner returns the user whose authorized keys a file holds, or "".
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
	if found, _ := files.Look(home); found.UID != 0 { // a home that is missing, or is root's, has only its name
		return accounts.UserName(found.UID)
	}
	return filepath.Base(home)
}
