package passwd

import (
	"os"
	"path"
	"path/filepath"
	"strings"
)

// SSHD holds the settings of the ssh server that decide which keys open an account.
type SSHD struct {
	KeyFiles    []string // AuthorizedKeysFile, with its tokens
	StrictModes bool
	Passwords   bool // PasswordAuthentication
	// Varies is set when a Match block or AuthorizedKeysCommand may bring keys from other files.
	Varies bool
}

// SSHD returns the settings of the ssh server, and its defaults on a machine without one.
func (c *Change) SSHD() SSHD {
	c.db.mutex.Lock()
	defer c.db.mutex.Unlock()
	if c.db.sshd == nil || c.ask.Acted > c.db.sshdActed {
		c.db.sshd, c.db.sshdActed = new(readSSHD("/etc/ssh/sshd_config")), c.ask.Acted
	}
	return *c.db.sshd
}

func readSSHD(file string) SSHD {
	r := sshdReader{dir: path.Dir(file), values: map[string][]string{}}
	r.read(file, false, 0)
	isOn := func(key string) bool { return !strings.EqualFold(strings.Join(r.values[key], ""), "no") }
	s := SSHD{KeyFiles: r.values["authorizedkeysfile"], StrictModes: isOn("strictmodes"), Passwords: isOn("passwordauthentication")}
	if s.KeyFiles == nil {
		s.KeyFiles = []string{".ssh/authorized_keys", ".ssh/authorized_keys2"}
	}
	command := strings.Join(r.values["authorizedkeyscommand"], "")
	s.Varies = r.varies || command != "" && command != "none"
	return s
}

// sshdReader collects the first value of each keyword outside of Match blocks, as sshd does.
type sshdReader struct {
	dir    string
	values map[string][]string
	varies bool
}

func (r *sshdReader) read(file string, inMatch bool, depth int) {
	const deepest = 16
	text, _ := os.ReadFile(file) // the defaults hold then
	for line := range strings.Lines(string(text)) {
		line, _, _ = strings.Cut(line, "#")
		words := strings.FieldsFunc(line, func(c rune) bool { return strings.ContainsRune(" \t\r\n=\"", c) })
		if len(words) < 2 {
			continue
		}
		switch key := strings.ToLower(words[0]); {
		case key == "match":
			inMatch = !strings.EqualFold(words[1], "all")
		case key == "include" && depth < deepest:
			r.include(words[1:], inMatch, depth+1)
		case inMatch:
			r.varies = r.varies || strings.HasPrefix(key, "authorizedkeys")
		case r.values[key] == nil:
			r.values[key] = words[1:]
		}
	}
}

func (r *sshdReader) include(patterns []string, inMatch bool, depth int) {
	for _, pattern := range patterns {
		if !path.IsAbs(pattern) {
			pattern = path.Join(r.dir, pattern)
		}
		files, _ := filepath.Glob(pattern) // a malformed pattern finds none
		for _, file := range files {
			r.read(file, inMatch, depth)
		}
	}
}

// KeyFilesOf returns the absolute paths of the files with the keys of an account.
func (s SSHD) KeyFilesOf(name, home string, uid uint32) (paths []string) {
	tokens := strings.NewReplacer("%%", "%", "%h", home, "%u", name, "%U", FormatID(uid), "~/", home+"/")
	for _, file := range s.KeyFiles {
		switch file = tokens.Replace(file); {
		case strings.EqualFold(file, "none"):
		case path.IsAbs(file):
			paths = append(paths, path.Clean(file))
		default:
			paths = append(paths, path.Join(home, file))
		}
	}
	return paths
}
