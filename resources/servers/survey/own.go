package survey

import (
	"context"
	"path"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/units"
	"github.com/settle-cm/settle/resources/servers/textedit"
)

// generated matches files that the installer or a package's tools create without any record. They never get `own: true`.
// Their creation time is unreliable, since editors may reset it.
var generated = patterns(`/etc/environment /etc/motd /etc/profile /etc/aliases /etc/mailname /etc/modules /etc/networks /etc/shells /etc/nsswitch.conf
	/etc/locale.* /etc/localtime /etc/timezone /etc/default/locale /etc/default/keyboard /etc/default/console-setup /etc/default/grub
	/etc/apt/sources.list /etc/apt/trusted.gpg /etc/apt/sources.list.d/debian.sources /etc/apt/sources.list.d/ubuntu.sources /etc/pam.d/common-*
	/etc/postgresql/*/postgresql.conf /etc/postgresql/*/pg_*.conf /etc/postgresql/*/start.conf /etc/postgresql/*/environment
	/etc/postfix/main.cf /etc/postfix/master.cf /etc/ldap/slapd.d /etc/letsencrypt/options-ssl-* /etc/letsencrypt/ssl-dhparams.pem /root/.bashrc /root/.profile
	/etc/*cloud-init*`)

// wayIn matches the ssh, sudo and firewall packages and files that admins need to log in and become root. They never get
// `own: true`, so that pruning cannot remove them.
var wayIn = patterns(`package#ssh package#openssh-* package#dropbear* package#sudo package#sudo-* package#ufw package#firewalld package#nftables
	/etc/ssh /etc/dropbear /etc/systemd/system/ssh.* /etc/pam.d/sshd /root/.ssh`)

// mayOwn reports whether `own: true` is allowed on the finding's resources.
func (f *finding) mayOwn() bool {
	return f.Kind != model.FoundUnsure && !wayIn().MatchString(strings.TrimPrefix(f.ID, "file#"))
}

// isOwnable reports whether the object was created by hand, and so can get `own: true`, which lets pruning remove it.
func (s *survey) isOwnable(f *finding) bool {
	switch {
	case !f.mayOwn(), s.Since.IsZero(): // without dpkg's records, the object's origin is unknown
		return false
	case f.file != nil:
		return f.Kind == model.FoundNew && !f.isData && s.isOwnableEntry(f.file)
	case f.object.Kind == model.ObjectUnit:
		return s.isOwnableUnit(f)
	}
	return s.made[f.object]
}

func (s *survey) isOwnableEntry(f *file) bool {
	owner := s.accounts.UserOf(f.UID)
	switch {
	case generated().MatchString(f.path), identity().MatchString(f.path), certbotState().MatchString(f.path), f.path == certbotDir:
		return false
	case disk.IsWithin(f.path, "/home"), owner != nil && owner.Home == f.path: // homes contain user data
		return false
	case dataFile().MatchString(f.path) && !disk.IsWithin(f.path, "/etc"):
		return false
	}
	return s.isByHand(f.path, f.Made()) && !s.db.MakesPath(f.path)
}

// isOwnableUnit reports whether an admin wrote the systemd unit, or enabled it as an instance of a template unit.
func (s *survey) isOwnableUnit(f *finding) bool {
	unit := f.object.Name
	if strings.Contains(unit, "@") && s.made[f.object] {
		return true
	}
	for _, other := range s.all {
		if other.file != nil && findUnit(other.file.path) != "" && definesUnit(other.file.path, unit) {
			return s.findUnitOwner(unit) == nil && s.isOwnable(other)
		}
	}
	return false
}

func definesUnit(name, unit string) bool {
	return path.Base(name) == unit || path.Base(name) == units.Template(unit)
}

// findOwnable lists the existing resources in captured/ that a fresh capture would mark with `own: true`.
func (s *survey) findOwnable(ctx context.Context) {
	if s.ask.Manifest == nil {
		return
	}
	ids := map[string]bool{}
	for _, f := range s.all {
		ids[f.ID] = s.isOwnable(f) && s.findUnpurged(f) == nil
		for _, r := range s.listAddedLines(ctx, f.file) {
			ids[r.ID()] = f.mayOwn()
		}
	}
	for _, u := range s.accounts.Users() { // declared users may have no finding
		ids["user#"+u.Name] = s.made[model.UserObject(u.Name)] && s.findUnpurgedUser(u) == nil
	}
	s.Ownable = map[string][]string{}
	for _, r := range s.ask.Manifest.Resources {
		if ids[r.ID()] && r.Off == nil && isCaptured(r.Pos) {
			name := path.Base(r.File)
			s.Ownable[name] = append(s.Ownable[name], r.ID())
		}
	}
}

// listAddedLines returns the declared resources that add a line to the packaged version of f. f may be nil.
func (s *survey) listAddedLines(ctx context.Context, f *file) (added []*model.Resource) {
	if f == nil || s.cover.lines[f.path] == nil {
		return nil
	}
	original, ok := s.findOriginal(ctx, f.path)
	if !ok {
		return nil
	}
	for _, l := range textedit.Derive(original, string(f.content), maxPartLines) {
		if r := s.cover.lines[f.path][l.Text]; r != nil && isAdded(l) {
			added = append(added, r)
		}
	}
	return added
}

// isAdded reports whether l only adds a line, so that removing the line restores the packaged file.
func isAdded(l textedit.Derived) bool { return l.Former == "" && !l.Absent }

func isCaptured(pos model.Pos) bool { return path.Base(path.Dir(pos.File)) == "captured" }
