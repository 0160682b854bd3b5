package accounts

import (
	"os/user"
	"strings"
	"sync"
)

// directory caches getent lookups of accounts that are not in /etc/passwd or /etc/group. Release binaries are static, so
// os/user reads only those files.
var directory struct {
	sync.Mutex
	getent  func(database, key string) string
	answers map[[2]string]string // includes empty results
}

// Use sets the function that runs getent. It must return getent's output, or "" if nothing is found.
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

// ask returns the first line of getent's output, cached.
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

func askUser(key string) *user.User {
	if f := strings.Split(ask("passwd", key), ":"); len(f) >= 7 {
		return &user.User{Username: f[0], Uid: f[2], Gid: f[3], HomeDir: f[5]}
	}
	return nil
}

func askGroup(key string) *user.Group {
	if f := strings.Split(ask("group", key), ":"); len(f) >= 3 {
		return &user.Group{Name: f[0], Gid: f[2]}
	}
	return nil
}

// ListMembers returns a group's members, as reported by getent.
func ListMembers(group string) []string {
	if f := strings.Split(ask("group", group), ":"); len(f) >= 4 {
		return strings.Fields(strings.ReplaceAll(f[3], ",", " "))
	}
	return nil
}

// askGroups returns the gids of a user's supplementary groups.
func askGroups(name string) []string {
	return strings.Fields(strings.TrimPrefix(ask("initgroups", name), name))
}
