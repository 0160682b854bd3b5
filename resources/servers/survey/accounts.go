package survey

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/dpkg"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// firstID is the lowest uid or gid of a regular, non-system account.
const firstID = 1000

func toDay(t time.Time) int { return int(t.Unix() / (24 * 60 * 60)) }

func keyFile(u *passwd.User) string { return resolve(path.Join(u.Home, ".ssh/authorized_keys")) }

func (s *survey) isNewAccount(o model.Object) bool {
	return s.byObject[o] != nil && s.byObject[o].Kind == model.FoundNew
}

// findAccounts finds manually created users and groups, and manual additions to the other accounts.
func (s *survey) findAccounts() {
	packaged, users := s.db.ReadAccounts(), s.accounts.Users()
	lastOld := s.findLastOldUser()
	s.findGroups(packaged, users[:lastOld+1])
	for i, u := range users {
		isPackaged := passwd.IsSystemUID(u.UID) && packaged.Has(u.Name)
		isOld := i <= lastOld && !dates(u.Home).Born.After(s.Since)
		if !isPackaged && !isOld {
			s.made[model.UserObject(u.Name)] = true
		}
		switch {
		case s.cover.owners[model.UserObject(u.Name)] != nil:
			s.findGiven(u, packaged, model.AsideDeclared)
		case isPackaged:
			s.findGiven(u, packaged, model.AsidePackage)
		case isOld:
			s.findGiven(u, packaged, model.AsideImage)
		default:
			s.addUser(u)
		}
	}
}

// findLastOldUser returns the index of the last user that certainly came with the OS image, or -1. Accounts have no
// timestamp, so it relies on the home's age and on new users being appended to /etc/passwd.
func (s *survey) findLastOldUser() int {
	isUntouched := !dates("/etc/passwd").Written().After(s.Since)
	for i, u := range slices.Backward(s.accounts.Users()) {
		home := dates(u.Home)
		isUsual := u.Home == "/home/"+u.Name || path.Dir(u.Home) == "/var/lib" // a home elsewhere may predate its user
		if isUntouched || isUsual && home.UID == u.UID && !home.Made().After(s.Since) {
			return i
		}
	}
	return -1
}

func (s *survey) findGroups(packaged dpkg.Accounts, old []*passwd.User) {
	isOld := !dates("/etc/group").Written().After(s.Since)
	for _, g := range slices.Backward(s.accounts.Groups()) {
		u := s.accounts.User(g.Name)
		isOwn := u != nil && u.GID == g.GID
		isOld = isOld || isOwn && slices.Contains(old, u)
		switch {
		case passwd.IsSystemUID(g.GID) && packaged.Has(g.Name):
			s.setAside("group#"+g.Name, model.AsidePackage)
		case isOld:
			s.setAside("group#"+g.Name, model.AsideImage)
		case !isOwn || isChosenID(g.GID):
			s.addGroup(g)
			s.made[model.GroupObject(g.Name)] = true
		}
	}
}

// isChosenID reports whether a uid or gid looks manually chosen. An automatically assigned id is not captured, since it may
// be taken on a new host.
func isChosenID(id uint32) bool { return id >= firstID+500 }

func (s *survey) addGroup(g *passwd.Group) {
	f := s.add(model.GroupObject(g.Name), model.Ref{Type: "group", Name: g.Name}, model.FoundNew, "new group")
	f.subject = "accounts"
	setID(f, "gid", g.GID)
}

func setID(f *finding, key string, id uint32) {
	if id < firstID {
		set(f, "system", true)
	} else if isChosenID(id) {
		set(f, key, id)
	}
}

func (s *survey) addUser(u *passwd.User) {
	f := s.add(model.UserObject(u.Name), model.Ref{Type: "user", Name: u.Name}, model.FoundNew, "new account")
	group := s.accounts.GroupName(u.GID)
	f.subject, f.needs = "accounts", []model.Object{model.GroupObject(group)}
	if u.UID == 0 && u.Name != "root" {
		f.Reason, f.obstacle = "new account with the uid of root", "a second account with the uid 0 cannot be declared"
	}
	setID(f, "uid", u.UID)
	if group != u.Name || isChosenID(u.GID) {
		set(f, "group", group)
	}
	setUnless(f, "comment", u.Comment, "")
	setUnless(f, "shell", u.Shell, "")
	s.setHome(f, u)
	setGroups(f, s.accounts.Memberships(u.Name))
	set(f, "only_groups", true)
	setPassword(f, u)
	s.setKeys(f, u)
}

// setHome sets the user's home properties, and drafts the directory too if useradd would give it a different owner or mode.
func (s *survey) setHome(f *finding, u *passwd.User) {
	setUnless(f, "home", u.Home, "/home/"+u.Name)
	home := &file{Dated: dates(u.Home), path: resolve(u.Home)}
	isDirectory := home.Kind == disk.Directory && path.IsAbs(u.Home) && !isForType(u.Home)
	isOwn := isDirectory && home.UID == u.UID
	if isOwn == (u.UID < firstID) {
		set(f, "create_home", isOwn)
	}
	if !isDirectory || isWalked(home.path) || s.db.Holders(home.path) != nil || notFollowed().MatchString(home.path) {
		return
	}
	s.visited[home.path] = true
	if !isOwn || home.GID != u.GID || home.Mode != passwd.ReadDefaults().HomeMode {
		s.addFile(home, model.FoundChanged, "").isUnlisted = true
		f.needs = append(f.needs, model.PathObject(home.path))
	}
	if !hasPersonalHome(u) && countEntries(u.Home, 1) > 0 {
		s.addData(u.Home, "it is the home of a service")
	}
}

func hasPersonalHome(u *passwd.User) bool { return u.Home == "/root" || disk.IsWithin(u.Home, "/home") }

func isExpired(u *passwd.User) bool {
	return u.Expires != passwd.Never && u.Expires <= toDay(time.Now())
}

func setGroups(f *finding, groups []string) {
	set(f, "groups", append([]string{}, groups...))
	for _, name := range groups {
		f.needs = append(f.needs, model.GroupObject(name), model.UserObject(name))
	}
	if len(groups) > 0 {
		f.Reason += ", in " + strings.Join(groups, ", ")
	}
}

// setPassword sets `password` or `locked`. Only an expired account gets `locked: true`, because that also blocks ssh keys,
// which a locked password does not.
func setPassword(f *finding, u *passwd.User) {
	switch {
	case isExpired(u):
		f.Reason += ", locked"
		set(f, "locked", true)
	case strings.HasPrefix(u.Password, "$"):
		set(f, "password", u.Password).IsSecret = true
	case strings.Contains(u.Password, "$") && exists(keyFile(u)):
		f.Notes = append(f.Notes, "its password is locked, but its keys still log in: write locked: true for a leaver")
	case strings.Contains(u.Password, "$"):
		f.Notes = append(f.Notes, "its password is locked, and is not declared")
	}
	if u.Expires != passwd.Never && !isExpired(u) {
		f.Notes = append(f.Notes, "its date of expiry is not declared")
	}
	days := u.Ageing[passwd.MaxDays]
	if days > 0 && days < 99999 {
		set(f, "password_max_days", days)
	}
}

// setKeys sets the user's `ssh_keys`. If authorized_keys has other lines or another owner, it is left to be captured as a
// file.
func (s *survey) setKeys(f *finding, u *passwd.User) {
	if s.leaveKeysToProgram(u) {
		return
	}
	name := keyFile(u)
	if dates(name).Kind != disk.Regular || dates(name).UID != u.UID || s.cover.hasPath(name) || s.cover.departed[model.PathObject(name)] {
		return
	}
	keys := sshkeys.Lines(string(s.read(name)))
	if keys != nil && !slices.ContainsFunc(keys, func(key string) bool { return !isText(key) || sshkeys.Check(key) != nil }) {
		s.visited[name], f.keys = true, keys
		f.Reason += ", " + model.CountNoun(len(keys), "key")
		set(f, "ssh_keys", keys)
	}
}

// findGiven finds the groups, ssh keys and password that were manually added to an account that would otherwise be filtered
// out by rule.
func (s *survey) findGiven(u *passwd.User, packaged dpkg.Accounts, rule model.SurveyRule) {
	object := model.UserObject(u.Name)
	owner := s.cover.owners[object]
	groups := slices.DeleteFunc(slices.Clone(s.accounts.Memberships(u.Name)), func(group string) bool {
		membership := passwd.Membership(u.Name, group)
		return packaged.Has(u.Name, group) || s.cover.owners[membership] != nil || s.cover.departed[membership] || !dates("/etc/group").Written().After(s.Since)
	})
	hasPassword := owner == nil && s.hasNewPassword(u)
	switch {
	case !s.hasNewKeys(u) && len(groups) == 0 && !hasPassword:
		s.setAside("user#"+u.Name, rule)
		return
	case rule == model.AsideImage: // capture the whole user, which another OS image may lack
		s.addUser(u)
		return
	}
	f := s.add(object, model.Ref{Type: "user", Name: u.Name}, model.FoundChanged, "account of the system")
	f.subject = "accounts"
	if owner != nil {
		f.Reason, f.isPart, f.obstacle = "beyond its declaration", true, "add its groups or ssh_keys to "+locate(owner)
	}
	if len(groups) > 0 {
		setGroups(f, groups)
	}
	if hasPassword {
		f.Reason += ", with a password"
		setPassword(f, u)
	}
	s.setKeys(f, u)
}

func (s *survey) hasNewKeys(u *passwd.User) bool {
	name := keyFile(u)
	if s.cover.departed[model.Object{Kind: model.ObjectKeys, Name: u.Name}] {
		s.cover.departed[model.PathObject(name)] = true
		return false
	}
	if s.leaveKeysToProgram(u) {
		return false
	}
	return dates(name).Size > 0 && dates(name).UID == u.UID && s.isByHand(name, dates(name).Written()) && !s.cover.hasPath(name)
}

// hasNewPassword reports whether the password was set after s.Since, or a regular account may have been expired since then.
func (s *survey) hasNewPassword(u *passwd.User) bool {
	isNew := strings.HasPrefix(u.Password, "$") && u.PasswordSet >= toDay(s.Since)
	return (isNew || isExpired(u) && !passwd.IsSystemUID(u.UID)) && dates("/etc/shadow").Written().After(s.Since)
}
