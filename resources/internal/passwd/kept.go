package passwd

import (
	"os"
	"path"
	"strings"

	"github.com/settle-cm/settle/resources/internal/kit"
)

// keptHomes is the file in the state directory that lists the homes of pruned users, one a line.
const keptHomes = ".kept-homes"

// NoteKeptHome remembers the home of a user that is about to be pruned.
func NoteKeptHome(env *kit.Env, home string) error {
	if env.StateDir == "" || path.Dir(home) == ReadDefaults().Homes { // see listKeptIDs
		return nil
	}
	file, err := os.OpenFile(path.Join(env.StateDir, keptHomes), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = file.WriteString(home + "\n")
	return err
}

// listKeptIDs returns the owners or the groups of the homes that may have outlived their users. A
// new account with such an id could read that home. kind is uid or gid.
func listKeptIDs(env *kit.Env, kind string) (ids []uint32) {
	dir := ReadDefaults().Homes
	entries, _ := os.ReadDir(dir) // a machine may have none
	text, _ := os.ReadFile(path.Join(env.StateDir, keptHomes))
	homes := strings.Split(string(text), "\n")
	for _, entry := range entries {
		homes = append(homes, path.Join(dir, entry.Name()))
	}
	for _, home := range homes {
		if !path.IsAbs(home) {
			continue
		}
		found, _ := env.Disk.Look(home) // a missing one has the ids of root
		if kind == "uid" {
			ids = append(ids, found.UID)
		} else {
			ids = append(ids, found.GID)
		}
	}
	return ids
}
