package journal

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
)

// OtherUsers returns a message for each other user that has, or may have, state of
// the same manifest. A normal user learns of root's state, root of the state of
// the user who called sudo.
func (s Store) OtherUsers(env func(string) string, uid int) []string {
	if uid != 0 {
		if _, err := os.Stat(Store{Dir: systemDir, Identity: s.Identity}.Locate(journalFile)); err != nil && s.isIntended(env, uid) {
			return nil // root's state is unreadable, and may belong to any manifest
		}
		return s.checkOtherStore(systemDir, "root")
	}
	u, err := user.Lookup(env("SUDO_USER"))
	if err != nil || u.Uid == "0" {
		return nil
	}
	return s.checkOtherStore(userDir(u.HomeDir), u.Username)
}

// isIntended reports whether the user has chosen the state directory, or has applied the manifest before. Otherwise the
// user may have forgotten sudo.
func (s Store) isIntended(env func(string) string, uid int) bool {
	if usual, _ := Dir("", env, uid); usual != s.Dir || env("SETTLE_STATE_DIR") != "" {
		return true
	}
	_, err := os.Stat(s.Locate(journalFile))
	return err == nil
}

func (s Store) checkOtherStore(dir, who string) []string {
	if dir == s.Dir {
		return nil
	}
	other := Store{Dir: dir, Identity: s.Identity}
	switch _, err := os.Stat(other.Locate(journalFile)); {
	case err == nil:
		return []string{fmt.Sprintf("%s has state of this manifest too, in %s: what is owed there is not known here", who, other.Path())}
	case errors.Is(err, fs.ErrPermission):
		return []string{fmt.Sprintf("%s may have state of this manifest in %s: it cannot be read", who, dir)}
	}
	return nil
}
