package passwd

import (
	"maps"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// SSHD holds the settings of the ssh server that decide which keys open an account.
type SSHD struct {
	KeyFiles    []string // AuthorizedKeysFile, with its tokens
	StrictModes bool
	Passwords   bool // PasswordAuthentication
	// Varies is set when a Match block or AuthorizedKeysCommand may bring keys from other files.
	Varies bool
	// Excludes names the setting that keeps the user out, such as AllowUsers. It is "" without one.
	Excludes string

	values  map[string][]string // by keyword, in lower case
	unknown map[string]bool     // the keywords that depend on the client
}

// sshdSetting is a line of the configuration, with the criteria of the Match block that holds it.
type sshdSetting struct {
	key          string // in lower case
	words, match []string
	name, file   string // the keyword as it is written, and where
	isForAll     bool   // it follows Match all, so it wins over the lines outside of blocks
	line         string // as it is written
}

// SSHD returns the settings of the ssh server for a user, and its defaults on a machine without one.
// groups is nil when the user's groups are not known.
func (c *Change) SSHD(user string, groups []string) SSHD {
	c.db.mutex.Lock()
	defer c.db.mutex.Unlock()
	if c.db.sshd == nil || c.ask.Moment().IsAfter(c.db.sshdReadAt) {
		c.db.sshd = new(readSSHD("/etc/ssh/sshd_config", "/etc/ssh"))
		c.db.sshdReadAt = c.ask.Moment()
	}
	return judgeSSHD(*c.db.sshd, user, groups)
}

// judgeSSHD takes the first value of each keyword, and prefers those of Match blocks, as sshd does.
func judgeSSHD(settings []sshdSetting, user string, groups []string) (s SSHD) {
	values, matched, unknown := map[string][]string{}, map[string][]string{}, map[string]bool{}
	for _, setting := range settings {
		into, key := values, setting.key
		if setting.match != nil {
			into = matched
		}
		switch applies, isKnown := matchesUser(setting.match, user, groups); {
		case !isKnown:
			unknown[key] = true
		case applies && (into[key] == nil || strings.HasPrefix(key, "allow") || strings.HasPrefix(key, "deny")):
			into[key] = append(into[key], setting.words...)
		}
	}
	maps.Copy(values, matched)
	isOn := func(key string) bool { return !strings.EqualFold(strings.Join(values[key], ""), "no") }
	s = SSHD{KeyFiles: values["authorizedkeysfile"], StrictModes: isOn("strictmodes"), Passwords: isOn("passwordauthentication"), values: values, unknown: unknown}
	if s.KeyFiles == nil {
		s.KeyFiles = []string{".ssh/authorized_keys", ".ssh/authorized_keys2"}
	}
	command := strings.Join(values["authorizedkeyscommand"], "")
	s.Varies = unknown["authorizedkeysfile"] || unknown["authorizedkeyscommand"] || command != "" && command != "none"
	if !unknown["allowusers"] && !unknown["allowgroups"] {
		s.Excludes = findExclusion(values, user, groups)
	}
	return s
}

// findExclusion returns the list that keeps a user out from every address.
func findExclusion(values map[string][]string, user string, groups []string) string {
	allowed := slices.Clone(values["allowusers"])
	for i, pattern := range allowed {
		if at := strings.LastIndexByte(pattern, '@'); at >= 0 {
			allowed[i] = pattern[:at]
		}
	}
	switch {
	case matchesAny(values["denyusers"], user):
		return "DenyUsers"
	case allowed != nil && !matchesAny(allowed, user):
		return "AllowUsers"
	case matchesAny(values["denygroups"], groups...):
		return "DenyGroups"
	case values["allowgroups"] != nil && groups != nil && !matchesAny(values["allowgroups"], groups...):
		return "AllowGroups"
	}
	return ""
}

// listOfAddresses matches patterns of addresses. It matches no host name, and no negation.
var listOfAddresses = model.Pattern(`^(([\d.*?/]+|[\da-f]*:[\da-f:.*?/]*)(,|$))+$`)

// resolveHosts decides the patterns USER@ADDRESS of AllowUsers and DenyUsers for a client.
func resolveHosts(settings []sshdSetting, client string) []sshdSetting {
	address, err := netip.ParseAddr(client)
	if err != nil || address.Zone() != "" {
		return settings
	}
	return resolveSource(settings, client, func(list string) bool { return !listOfAddresses().MatchString(list) })
}

// resolveSource is resolveHosts for an address or a pattern. It leaves the lists that are unknown.
func resolveSource(settings []sshdSetting, source string, isUnknown func(list string) bool) []sshdSetting {
	settings = slices.Clone(settings)
	for n := range settings {
		s := &settings[n]
		s.words = slices.Clone(s.words)
		for i := 0; (s.key == "allowusers" || s.key == "denyusers") && i < len(s.words); i++ {
			switch user, hosts, _ := strings.Cut(s.words[i], "@"); {
			case hosts == "" || isUnknown(hosts):
			case covers(hosts, source):
				s.words[i] = user
			default:
				s.words[i] = ""
			}
		}
	}
	return settings
}

// matchesUser evaluates the criteria of a Match block. Only User and Group are known before a login.
func matchesUser(criteria []string, user string, groups []string) (applies, isKnown bool) {
	isKnown = len(criteria)%2 == 0
	for ; len(criteria) > 1; criteria = criteria[2:] {
		names := groups
		if strings.EqualFold(criteria[0], "user") {
			names = []string{user}
		} else if !strings.EqualFold(criteria[0], "group") || groups == nil {
			isKnown = false
			continue
		}
		if !matchesAny(strings.Split(criteria[1], ","), names...) {
			return false, true
		}
	}
	return isKnown, isKnown
}

// matchesAny reports whether a name matches a pattern, and none matches a pattern that begins with "!".
func matchesAny(patterns []string, names ...string) (found bool) {
	for _, pattern := range patterns {
		pattern, isNegated := strings.CutPrefix(pattern, "!")
		for _, name := range names {
			ok, _ := path.Match(pattern, name) // a malformed pattern matches nothing
			if ok && isNegated {
				return false
			}
			found = found || ok
		}
	}
	return found
}

// readSSHD returns the settings of a file and of those that it includes from dir.
func readSSHD(file, dir string) []sshdSetting {
	return formerPaths(nil).readSSHD(file, dir, nil, 0)
}

// formerPaths take the place of the files on the disk.
type formerPaths map[string]model.Description

func (p formerPaths) readSSHD(file, dir string, match []string, depth int) (settings []sshdSetting) {
	const deepest = 16
	text, _ := os.ReadFile(file) // the defaults hold then
	if former, ok := p[file]; ok {
		text = kit.FormerContent(former)
	}
	isForAll := false
	for line := range strings.Lines(string(text)) {
		code, _, _ := strings.Cut(line, "#")
		words := strings.FieldsFunc(code, func(c rune) bool { return strings.ContainsRune(" \t\r\n=\"", c) })
		if len(words) < 2 {
			continue
		}
		switch key := strings.ToLower(words[0]); {
		case key == "match" && strings.EqualFold(words[1], "all"):
			match, isForAll = nil, true
		case key == "match":
			match, isForAll = words[1:], false
		case key == "include" && depth < deepest:
			for _, included := range p.listIncluded(words[1:], dir) {
				settings = append(settings, p.readSSHD(included, dir, match, depth+1)...)
			}
		default:
			settings = append(settings, sshdSetting{key, words[1:], match, words[0], file, isForAll, line})
		}
	}
	return settings
}

func (p formerPaths) listIncluded(patterns []string, dir string) (files []string) {
	for _, pattern := range patterns {
		if !path.IsAbs(pattern) {
			pattern = path.Join(dir, pattern)
		}
		found, _ := filepath.Glob(pattern) // a malformed pattern finds none
		for name := range p {
			if ok, _ := path.Match(pattern, name); ok {
				found = append(found, name)
			}
		}
		files = append(files, slices.Compact(slices.Sorted(slices.Values(found)))...)
	}
	return files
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
