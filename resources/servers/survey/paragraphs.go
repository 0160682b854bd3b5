package survey

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/units"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
)

// arrange sorts the findings into paragraphs: groups that an admin would delete together, such as a user and the user's
// crontab. Each group takes the position of its main finding, the head.
func (s *survey) arrange(chosen []*finding) {
	for _, head := range chosen {
		if head.object.Kind == model.ObjectUser && head.Kind == model.FoundNew {
			gather(chosen, head, func(f *finding) bool { return s.belongsToUser(f, head.object.Name) })
		}
	}
	for _, head := range slices.Backward(chosen) {
		switch {
		case head.head != nil:
		case head.object.Kind == objectCommand: // left without the files that notify it, the command would cause a warning
			gather(chosen, head, func(f *finding) bool { return slices.Contains(f.notifies, head.object) })
		case head.object.Kind == model.ObjectUnit && s.isOwnable(head) && s.findUnitOwner(head.object.Name) == nil:
			gatherUnit(chosen, head)
		case head.file != nil && head.file.Kind == disk.Link && strings.HasSuffix(path.Dir(head.file.path), "-enabled"):
			gatherSite(chosen, head)
		}
	}
	s.movePackages(chosen)
	place := map[*finding]int{}
	for i, f := range chosen {
		place[f] = i
	}
	slices.SortStableFunc(chosen, func(a, b *finding) int {
		return cmp.Or(compareSubjects(a, b), cmp.Compare(place[cmp.Or(a.head, a)], place[cmp.Or(b.head, b)]))
	})
}

// gather adds the ungrouped findings that satisfy belongs to head's group.
func gather(chosen []*finding, head *finding, belongs func(*finding) bool) {
	for _, f := range chosen {
		if f.head == nil && belongs(f) {
			f.head, head.head, f.subject = head, head, head.subject
		}
	}
}

func (s *survey) belongsToUser(f *finding, name string) bool {
	u := s.accounts.User(name)
	switch {
	case f.file == nil:
		return f.object == model.UserObject(name) || f.object == model.GroupObject(name) && s.accounts.GroupName(u.GID) == name
	case path.Dir(f.file.path) == "/etc/sudoers.d":
		return grantsOnly(string(f.file.content), name)
	case f.file.path == crontabDir+"/"+name:
		return true
	case f.file.path == resolve(u.Home):
		return f.file.UID == u.UID || hasPersonalHome(u)
	}
	return path.Dir(u.Home) == "/home" && disk.IsWithin(f.file.path, resolve(u.Home))
}

// grantsOnly reports whether every rule in a sudoers file is for the named user.
func grantsOnly(text, name string) bool {
	isNamed := false
	for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", " ")) {
		words := strings.Fields(line)
		if isComment(line) || words[0] == "Cmnd_Alias" {
			continue
		}
		if strings.TrimPrefix(words[0], "Defaults:") != name {
			return false
		}
		isNamed = true
	}
	return isNamed
}

// gatherSite groups a symlink in a *-enabled directory with its target. The symlink requires the target, because a package
// installed in between could reload the server while the symlink dangles.
func gatherSite(chosen []*finding, link *finding) {
	target := model.PathObject(link.file.listNamed()[0])
	gather(chosen, link, func(f *finding) bool { return f.object == target && f.file.Kind == disk.Regular })
	if link.head != nil {
		link.requires = append(link.requires, target)
	}
}

// gatherUnit groups systemd units with the same base name, such as a service and its timer, with their unit files and the
// files that only they mention.
func gatherUnit(chosen []*finding, head *finding) {
	family := nameFamily(head.object.Name)
	gather(chosen, head, func(f *finding) bool {
		if f.file != nil {
			return nameFamily(findUnit(f.file.path)) == family
		}
		return f.object.Kind == model.ObjectUnit && nameFamily(f.object.Name) == family
	})
	isInside := map[string]bool{}
	for _, f := range chosen {
		if f.file == nil {
			continue
		}
		for _, name := range f.file.named {
			others, isSeen := isInside[name]
			isInside[name] = f.head == head && (others || !isSeen)
		}
	}
	gather(chosen, head, func(f *finding) bool {
		isNewFile := f.file != nil && f.file.Kind != disk.Directory && f.Kind == model.FoundNew
		return isNewFile && isInside[f.file.path] && f.subject == head.subject // a different subject means that a package uses the file
	})
}

// nameFamily returns a systemd unit's base name: "a" for "a@b.service".
func nameFamily(unit string) string {
	name, _, _ := strings.Cut(strings.TrimSuffix(unit, units.Suffix(unit)), "@")
	return name
}

var (
	namesUsers = patterns(`/etc/sudoers /etc/sudoers.d /etc/crontab /etc/cron.d /etc/ssh/sshd_config*`)
	nameOfUser = model.Pattern(`[\w./-]+`)
)

// listNaming returns the ids of findings outside the user's group of drafts that are owned by the user, mention the user,
// or share an ssh key.
func listNaming(chosen []*finding, user *finding) (ids []string) {
	if user.object.Kind != model.ObjectUser {
		return nil
	}
	for _, f := range chosen {
		switch {
		case f.head == user:
		case f.namesUser(user.object.Name), slices.Contains(f.needs, user.object), slices.ContainsFunc(user.keys, f.hasKey):
			ids = append(ids, f.ID)
		}
	}
	return ids
}

// namesUser reports whether f is a sudoers, sshd, cron or systemd unit file that mentions the user.
func (f *finding) namesUser(name string) bool {
	switch {
	case f.file == nil:
		return false
	case findUnit(f.file.path) != "":
		return slices.Contains(strings.Fields(string(f.file.content)), "User="+name)
	}
	return namesUsers().MatchString(f.file.path) && slices.Contains(nameOfUser().FindAllString(string(f.file.content), -1), name)
}

func (f *finding) hasKey(line string) bool {
	return slices.ContainsFunc(f.keys, func(own string) bool { return sshkeys.KeyOf(own) == sshkeys.KeyOf(line) })
}
