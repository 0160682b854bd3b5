package sshd

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Settings are sshd's effective settings for one user.
type Settings struct {
	KeyFiles    []string // AuthorizedKeysFile, with tokens such as %h unexpanded
	StrictModes bool
	Passwords   bool // PasswordAuthentication
	// Varies is set if a Match block or AuthorizedKeysCommand may supply keys from elsewhere.
	Varies bool
	// Excludes is the keyword that rejects the user, such as AllowUsers, or "".
	Excludes string

	values  map[string][]string // by keyword, in lower case
	unknown map[string]bool     // the keywords that depend on the client
}

// Judge computes the effective settings for a user. As in sshd, the first value of a keyword wins, and Match blocks take
// precedence. groups is nil if unknown.
func (c Config) Judge(user string, groups []string) Settings {
	values, matched, unknown := map[string][]string{}, map[string][]string{}, map[string]bool{}
	for _, setting := range c {
		into, key := values, setting.Key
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
	s := newSettings(values, unknown)
	if !unknown["allowusers"] && !unknown["allowgroups"] {
		s.Excludes = findExclusion(values, user, groups)
	}
	return s
}

// Parse parses the output of sshd -T. It leaves Excludes empty, since a real connection to sshd detects that.
func Parse(printed string) Settings {
	values := map[string][]string{}
	for line := range strings.Lines(printed) {
		if words := strings.Fields(line); len(words) > 0 {
			key := strings.ToLower(words[0])
			values[key] = append(values[key], words[1:]...)
		}
	}
	return newSettings(values, nil)
}

func newSettings(values map[string][]string, unknown map[string]bool) Settings {
	isOn := func(key string) bool { return !strings.EqualFold(strings.Join(values[key], ""), "no") }
	s := Settings{KeyFiles: values["authorizedkeysfile"], StrictModes: isOn("strictmodes"), Passwords: isOn("passwordauthentication"), values: values, unknown: unknown}
	if s.KeyFiles == nil {
		s.KeyFiles = []string{".ssh/authorized_keys", ".ssh/authorized_keys2"}
	}
	s.Varies = unknown["authorizedkeysfile"] || unknown["authorizedkeyscommand"] || s.IsSet("authorizedkeyscommand")
	return s
}

// ListWords returns a setting's arguments. key must be lower case.
func (s Settings) ListWords(key string) []string { return s.values[key] }

// Get returns a setting's arguments joined by spaces.
func (s Settings) Get(key string) string { return strings.Join(s.values[key], " ") }

// IsSet reports whether a setting has a value other than "none".
func (s Settings) IsSet(key string) bool { return cmp.Or(s.Get(key), "none") != "none" }

// findExclusion returns the keyword, such as DenyUsers, that rejects a user from every address, or "".
func findExclusion(values map[string][]string, user string, groups []string) string {
	allowed := slices.Clone(values["allowusers"])
	for i, pattern := range allowed {
		if at := strings.LastIndexByte(pattern, '@'); at >= 0 {
			allowed[i] = pattern[:at]
		}
	}
	switch {
	case MatchesAny(values["denyusers"], user):
		return "DenyUsers"
	case allowed != nil && !MatchesAny(allowed, user):
		return "AllowUsers"
	case MatchesAny(values["denygroups"], groups...):
		return "DenyGroups"
	case values["allowgroups"] != nil && groups != nil && !MatchesAny(values["allowgroups"], groups...):
		return "AllowGroups"
	}
	return ""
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
		if !MatchesAny(strings.Split(criteria[1], ","), names...) {
			return false, true
		}
	}
	return isKnown, isKnown
}

// MatchesAny reports whether any name matches a pattern, and no name matches a negated ("!") pattern.
func MatchesAny(patterns []string, names ...string) (found bool) {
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

// KeyFilesOf returns the absolute paths of an account's authorized_keys files.
func (s Settings) KeyFilesOf(name, home string, uid uint32) (paths []string) {
	tokens := strings.NewReplacer("%%", "%", "%h", home, "%u", name, "%U", strconv.FormatUint(uint64(uid), 10), "~/", home+"/")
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
