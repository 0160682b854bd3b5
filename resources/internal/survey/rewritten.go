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
	"github.com/settle-cm/settle/resources/internal/passwd"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
)

const certbotDir = "/etc/letsencrypt"

var (
	certbotState  = model.Pattern(`^/etc/letsencrypt/((accounts|archive|csr|keys|live|renewal)(/|$)|\.updated-)`)
	certbotHooks  = model.Pattern(`^/etc/letsencrypt/renewal-hooks(/(pre|deploy|post))?$`) // each run of certbot makes these directories
	forcedCommand = model.Pattern(`(?i)^\s*([\w-]+(="[^"]*")?,)*command="`)
)

// isCertbots reports whether certbot rewrites an entry. It keeps its settings for TLS up to date while they have the digest that it has recorded.
func isCertbots(f *file) bool {
	if f.Kind != disk.Regular || path.Dir(f.path) != certbotDir || certbotState().MatchString(f.path) {
		return certbotState().MatchString(f.path)
	}
	digest, err := os.ReadFile(certbotDir + "/.updated-" + strings.ReplaceAll(path.Base(f.path), ".", "-") + "-digest.txt")
	if err != nil {
		return false
	}
	content, _ := os.ReadFile(f.path) // the walk reports the error
	return string(digest) == fmt.Sprintf("%x", sha256.Sum256(content))
}

// leaveToCertbot names certbot's state as data, and reports whether an entry is part of it.
func (s *survey) leaveToCertbot(f *file) bool {
	if !isCertbots(f) {
		return false
	}
	remark := model.Remark{ID: certbotDir, Reason: "certbot rewrites its state there: on a new machine, copy the directory with its links, or request the certificates again"}
	if !slices.Contains(s.Data, remark) {
		s.Data = append(s.Data, remark)
	}
	return true
}

// areForced reports whether each key runs one command only, as the keys of Gitea, GitLab and gitolite do.
func areForced(keys []string) bool {
	return len(keys) > 0 && !slices.ContainsFunc(keys, func(key string) bool { return !forcedCommand().MatchString(key) })
}

// leaveKeysToProgram names the keys of a service's account as data, and reports whether they are such keys.
func (s *survey) leaveKeysToProgram(u *passwd.User) bool {
	name := keyFile(u)
	if u.UID == 0 || dates(name).Kind != disk.Regular || !passwd.IsSystemUID(u.UID) {
		return false
	}
	if !areForced(sshkeys.Lines(string(s.read(name)))) {
		return false
	}
	if !s.visited[name] {
		s.addData(name, "each key has a command, so a program may manage them: let it write the file on a new machine. If you manage the keys, capture this path")
	}
	s.visited[name] = true
	return true
}

func isCaptured(pos model.Pos) bool { return path.Base(path.Dir(pos.File)) == "captured" }

// NoteRewritten returns a type whose resources in captured/ get a note when they declare what a program rewrites. Release 0.4 has captured such resources.
func NoteRewritten(t model.Type) model.Type {
	decode := t.Decode
	t.Decode = func(b *model.Body) model.Spec {
		spec := decode(b)
		if b.Off || !isCaptured(b.Pos) {
			return spec
		}
		if message, step := explainRewritten(b); message != "" {
			b.Warn("", message, step+": see settle help capture-reference")
			b.Warnings[len(b.Warnings)-1].Note = true
		}
		return spec
	}
	return t
}

func explainRewritten(b *model.Body) (message, step string) {
	switch b.Type {
	case "file":
		if certbotState().MatchString(b.Name) && (b.Has("source") || b.Has("target")) {
			return "certbot manages this file, so an apply can take a renewal back", "delete the resource"
		}
	case "user":
		isSystem := b.Bool("system") || !b.Has("shell") && b.Name != "root" // the account of a package is captured without its shell
		if isSystem && areForced(b.Texts("ssh_keys")) {
			return "each key of this system account has a command; if a program manages them, an apply puts revoked keys back", "delete ssh_keys"
		}
	}
	return "", ""
}
