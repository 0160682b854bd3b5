package probe

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// authorizedKey is a key in a user's authorized_keys file.
type authorizedKey struct {
	ssh.PublicKey
	user, file, comment string
	hasSources          bool // has a from= option
}

func (k authorizedKey) describe() string {
	if k.comment == "" {
		return ssh.FingerprintSHA256(k)
	}
	return fmt.Sprintf("%s (%.60q)", ssh.FingerprintSHA256(k), k.comment)
}

// readKeys returns a user's authorized keys that have no forced command. As in sshd, the first matching line for a key
// wins.
func readKeys(settings sshd.Settings, u *passwd.User) (keys []authorizedKey, hasAuthority bool) {
	isForced := map[string]bool{}
	for _, file := range listKeyFiles(settings, u) {
		text, _ := os.ReadFile(file) // an unreadable file has no keys
		for {
			key, comment, options, rest, err := ssh.ParseAuthorizedKey(text)
			if err != nil {
				break
			}
			text = rest
			switch {
			case hasOption(options, "cert-authority"):
				hasAuthority = true
			case hasOption(options, "command="):
				if !hasOption(options, "from=") && !hasOption(options, "expiry-time=") {
					isForced[string(key.Marshal())] = true
				}
			case !isForced[string(key.Marshal())]:
				keys = append(keys, authorizedKey{key, u.Name, file, comment, hasOption(options, "from=")})
			}
		}
	}
	return keys, hasAuthority
}

func hasOption(options []string, name string) bool {
	return slices.ContainsFunc(options, func(option string) bool { return strings.HasPrefix(strings.ToLower(option), name) })
}

func listKeyFiles(settings sshd.Settings, u *passwd.User) (files []string) {
	const maxSize = 1 << 20
	for _, pattern := range settings.KeyFilesOf(u.Name, u.Home, u.UID) {
		names, _ := filepath.Glob(pattern) // sshd expands globs since OpenSSH 10
		for _, name := range names {
			if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() && info.Size() < maxSize {
				files = append(files, name)
			}
		}
	}
	return files
}
