package accounts

import (
	"os/user"
	"strings"
	"sync"
)

// directory asks the name service for the accounts that are not in /etc/passwd and /etc/group.
// The released program is static, so os/user reads only these files.
var directory struct {
	sync.Mutex
	getent  func(database, key string) string
	answers map[[2]string]string // also the empty ones
}

// Use sets the function that returns the output of getent, or "" when it finds nothing.
func Use(getent func(database, key string) string) {
	directory.Lock()
	defer directory.Unlock()
	directory.getent, directory.answers = getent, nil
}

func forgetAnswers() {
	directory.Lock()
	defer directory.Unlock()
	directory.answers = nil
}

// ask returns the first line of an answer.
func ask(database, key string) string {
	directory.Lock()
	defer directory.Unlock()
	answer, ok := directory.answers[[2]string{database, key}]
	if ok || directory.getent == nil || strings.HasPrefix(key, "-") {
		return answer
	}
	answer, _, _ = strings.Cut(directory.getent(database, key), "\n")
	if directory.answers == nil {
		directory.answers = map[[2]string]string{}
	}
	directory.answers[[2]string{database, key}] = answer
	return answer
}

// askUser returns the user of a name or a uid, or nil.
func askUser(key string) *user.User {
	if f := strings.Split(ask("passwd", key), ":"); len(f) >= 7 {
		return &user.User{Username: f[0], Uid: f[2], Gid: f[3], HomeDir: f[5]}
	}
	return nil
}

// askGroup returns the group of a name or a gid, or nil.
func askGroup(key string) *user.Group {
	if f := strings.Split(ask("group", key), ":"); len(f) >= 3 {
		return &user.Group{Name: f[0], Gid: f[2]}
	}
	return nil
}

// ListMembers returns the users that a group lists.
func ListMembers(group string) []string {
	if f := strings.Split(ask("group", group), ":"); len(f) >= 4 {
		return strings.Fields(strings.ReplaceAll(f[3], ",", " "))
	}
	return nil
}

// askGroups returns the gids of the groups that list a user.
func askGroups(name string) []string {
	return strings.Fields(strings.TrimPrefix(ask("initgroups", name), name))
}
