package survey

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/servers/dpkg"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// dropUnpurged filters out files and accounts left by removed but unpurged packages. An account is kept if another finding
// needs it.
func (s *survey) dropUnpurged() {
	left := map[string][]string{}
	for _, f := range slices.Backward(s.all) { // files, then users, then groups
		p := s.findUnpurged(f)
		if p == nil || s.ask.Refs != nil && s.isAskedFor(f.ID) {
			continue
		}
		needsIt := func(other *finding) bool {
			return !other.isAside && !other.isUnlisted && slices.Contains(other.needs, f.object)
		}
		if f.file != nil || !slices.ContainsFunc(s.all, needsIt) {
			s.drop(f, model.AsideUnpurged)
			left[p.Name] = append(left[p.Name], strings.TrimPrefix(f.ID, "file#"))
			s.dropHome(f)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(left)) {
		slices.Sort(left[name])
		s.Unpurged = append(s.Unpurged, model.Remark{ID: "package#" + name, Reason: "it has left " + model.ListPaths(left[name]) + "; capture by name what is still in use"})
	}
}

func (s *survey) findUnpurged(f *finding) *dpkg.Package {
	name := f.object.Name
	switch {
	case f.file != nil && f.file.Kind != disk.Missing:
		return s.db.FindUnpurged(name, f.file.Written())
	case f.Kind != model.FoundNew:
	case f.object.Kind == model.ObjectUser:
		return s.findUnpurgedUser(s.accounts.User(name))
	case f.object.Kind == model.ObjectGroup && passwd.IsSystemUID(s.accounts.Group(name).GID):
		return s.db.FindUnpurgedAccount(name, "")
	}
	return nil
}

func (s *survey) findUnpurgedUser(u *passwd.User) *dpkg.Package {
	if !passwd.IsSystemUID(u.UID) {
		return nil
	}
	return s.db.FindUnpurgedAccount(u.Name, u.Home)
}

// dropHome removes a filtered-out user's home from the reported data directories.
func (s *survey) dropHome(f *finding) {
	if f.object.Kind == model.ObjectUser {
		s.Data = slices.DeleteFunc(s.Data, func(r model.Remark) bool { return r.ID == s.accounts.User(f.object.Name).Home })
	}
}
