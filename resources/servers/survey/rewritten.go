package survey

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

const certbotDir = "/etc/letsencrypt"

var (
	certbotState = model.Pattern(`^/etc/letsencrypt/((accounts|archive|csr|keys|live|renewal)(/|$)|\.updated-)`)
	certbotDirs  = model.Pattern(`^/etc/letsencrypt(/renewal-hooks(/(pre|deploy|post))?)?$`) // certbot creates these on every run
	gitServerKey = model.Pattern(`(?i)^\s*([\w-]+(="[^"]*")?,)*command="[^"]*\b((gitea|forgejo|gogs)\b[^"]* serv |gitlab-shell|gitolite-shell)`)
)

// isCertbots reports whether certbot manages the file. That includes its TLS settings files, as long as they match
// certbot's recorded digest.
func isCertbots(f *file) bool {
	if f.Kind != disk.Regular || path.Dir(f.path) != certbotDir || certbotState().MatchString(f.path) {
		return certbotState().MatchString(f.path)
	}
	digest, err := os.ReadFile(certbotDir + "/.updated-" + strings.ReplaceAll(path.Base(f.path), ".", "-") + "-digest.txt")
	if err != nil {
		return false
	}
	content, _ := os.ReadFile(f.path) // the directory traversal reports the error
	return string(digest) == fmt.Sprintf("%x", sha256.Sum256(content))
}

// leaveToCertbot reports whether f is certbot's state and must be skipped. If so, it lists /etc/letsencrypt as data to copy
// by hand.
func (s *survey) leaveToCertbot(f *file) bool {
	namesIt := func(ref model.Ref) bool { return certbotState().MatchString(ref.Name) && includes(ref, f.path) }
	if !isCertbots(f) || slices.ContainsFunc(s.ask.Refs, namesIt) {
		return false
	}
	remark := model.Remark{ID: certbotDir, Reason: "certbot rewrites its state there: on a new machine, copy the directory with its links, or request the certificates again"}
	if !slices.Contains(s.Data, remark) {
		s.Data = append(s.Data, remark)
	}
	return true
}

// areManaged reports whether every ssh key has the forced command of a git server, which writes authorized_keys itself.
// Other forced commands, such as borg's, are written by admins.
func areManaged(keys []string) bool {
	return len(keys) > 0 && !slices.ContainsFunc(keys, func(key string) bool { return !gitServerKey().MatchString(key) })
}

// leaveKeysToProgram reports whether a git server manages u's authorized_keys. If so, it lists the file as data instead of
// capturing it.
func (s *survey) leaveKeysToProgram(u *passwd.User) bool {
	name := keyFile(u)
	if u.UID == 0 || dates(name).Kind != disk.Regular {
		return false
	}
	content, _ := s.readQuietly(name) // setKeys reports the error
	if !areManaged(sshkeys.Lines(string(content))) {
		return false
	}
	if !s.visited[name] {
		s.addData(name, "a git server manages these keys: let it write the file on a new machine")
		s.gitAccounts = append(s.gitAccounts, u)
	}
	s.visited[name] = true
	return true
}

const gitHomeReason = "it is the home of a git server, which rewrites its files"

// isGitHome reports whether dir is the home of a git server's account, and was not named on the command line.
func (s *survey) isGitHome(dir string) bool {
	return !s.isNamed(dir) && slices.ContainsFunc(s.gitAccounts, func(u *passwd.User) bool { return keyFile(u) == dir+"/.ssh/authorized_keys" })
}

// isOfNamedGitAccount reports whether name is the authorized_keys file of a git server's account that was named on the
// command line.
func (s *survey) isOfNamedGitAccount(name string) bool {
	return slices.ContainsFunc(s.gitAccounts, func(u *passwd.User) bool { return keyFile(u) == name && s.isNamed("user#"+u.Name) })
}
