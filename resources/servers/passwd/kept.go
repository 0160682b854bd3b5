package passwd

import (
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// locate returns the path of a file in the state directory. Each line of journal.KeptHomes is a home directory; each line
// of journal.Leavers is a name, uid, gid and expiry.
func locate(env *kit.Env, e journal.Entry) string { return journal.Store{Dir: env.StateDir}.Locate(e) }

// Leaver records an account as it was before settle pruned or expired it.
type Leaver struct {
	Name     string
	UID, GID uint32
	Expires  int
}

// NoteLeaver saves a user's ids, expiry and home directory before the account is pruned or expired.
func NoteLeaver(env *kit.Env, u *User) error {
	err := appendLine(env, journal.Leavers, fmt.Sprint(u.Name, " ", u.UID, " ", u.GID, " ", u.Expires))
	if home := path.Clean(u.Home); err == nil && path.Dir(home) != ReadDefaults().Homes { // listKeptIDs scans the default directory anyway
		return appendLine(env, journal.KeptHomes, home)
	}
	return err
}

// groupMark prefixes group names in the list of removed accounts.
const groupMark = "%"

// NoteGroup remembers the gid of a group that is about to be pruned.
func (db *Database) NoteGroup(g *Group) error {
	return appendLine(db.env, journal.Leavers, fmt.Sprint(groupMark+g.Name, " 0 ", g.GID, " ", Never))
}

// FindFormerGID returns a pruned group's previous gid, and whether it can be reused.
func (db *Database) FindFormerGID(t *Table, name string, system bool) (uint32, bool) {
	list := ListLeavers(db.env)
	at := slices.IndexFunc(list, func(l Leaver) bool { return l.Name == groupMark+name })
	if at < 0 {
		return 0, false
	}
	gid := list[at].GID
	wasReused := slices.ContainsFunc(list[:at], func(l Leaver) bool { return l.GID == gid })
	return gid, !wasReused && t.GroupOf(gid) == nil && !db.IsReserved("gid", gid) && newPool(db, &t.groups, "gid", system).has(int64(gid))
}

// ListLeavers returns the records saved by NoteLeaver and NoteGroup, newest first.
func ListLeavers(env *kit.Env) (list []Leaver) {
	text, _ := os.ReadFile(locate(env, journal.Leavers)) // the file is usually missing
	for _, line := range slices.Backward(strings.Split(string(text), "\n")) {
		var l Leaver
		if _, err := fmt.Sscan(line, &l.Name, &l.UID, &l.GID, &l.Expires); err == nil {
			list = append(list, l)
		}
	}
	return list
}

func appendLine(env *kit.Env, e journal.Entry, line string) error {
	if env.StateDir == "" {
		return nil
	}
	file, err := os.OpenFile(locate(env, e), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = file.WriteString(line + "\n")
	return err
}

// listKeptIDs returns the ids that must not be reused: the ids of removed accounts and of home directory owners. A new
// account with such an id could read their files. kind is uid or gid.
func listKeptIDs(env *kit.Env, kind string) (ids []uint32) {
	for _, l := range ListLeavers(env) {
		ids = append(ids, map[string]uint32{"uid": l.UID, "gid": l.GID}[kind])
	}
	dir := ReadDefaults().Homes
	entries, _ := os.ReadDir(dir) // the directory may be missing
	text, _ := os.ReadFile(locate(env, journal.KeptHomes))
	homes := strings.Split(string(text), "\n")
	for _, entry := range entries {
		homes = append(homes, path.Join(dir, entry.Name()))
	}
	for _, home := range homes {
		if !path.IsAbs(home) {
			continue
		}
		found, _ := env.Disk.Look(home) // a missing home yields id 0
		if kind == "uid" {
			ids = append(ids, found.UID)
		} else {
			ids = append(ids, found.GID)
		}
	}
	return ids
}
