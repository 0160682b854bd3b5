package repository

import (
	"net/url"
	"slices"
	"strings"
)

// aptSource has the fields of an apt source that can conflict with another source.
type aptSource struct {
	file         string
	urls, suites []string
	signedBy     string // Signed-By in deb822 syntax, or ""
}

// parseSources reads a file in either format of sources.list(5).
func parseSources(file, text string) (all []aptSource) {
	text = strings.ReplaceAll(strings.TrimPrefix(text, "\ufeff"), "\r\n", "\n")
	if !strings.HasSuffix(file, ".sources") {
		for line := range strings.Lines(text) {
			if s, ok := parseLine(file, line); ok {
				all = append(all, s)
			}
		}
		return all
	}
	for stanza := range strings.SplitSeq(text, "\n\n") {
		fields := parseStanza(stanza)
		if !slices.Contains([]string{"no", "false", "off", "0"}, strings.ToLower(fields["enabled"])) && fields["uris"] != "" {
			all = append(all, aptSource{file, strings.Fields(fields["uris"]), strings.Fields(fields["suites"]), fields["signed-by"]})
		}
	}
	return all
}

func parseLine(file, line string) (s aptSource, ok bool) {
	line, _, _ = strings.Cut(line, "#")
	words := strings.Fields(line)
	if len(words) < 3 || words[0] != "deb" && words[0] != "deb-src" {
		return s, false
	}
	if strings.HasPrefix(words[1], "[") {
		options, rest, _ := strings.Cut(line, "]")
		if _, value, found := strings.Cut(options, "signed-by="); found {
			s.signedBy = strings.Join(strings.Split(strings.Fields(value + " ,")[0], ","), " ")
		}
		words = append(words[:1], strings.Fields(rest)...)
	}
	if len(words) < 3 {
		return s, false
	}
	s.file, s.urls, s.suites = file, words[1:2], words[2:3]
	return s, true
}

// parseStanza returns a deb822 stanza's fields by lowercase name. Values include their continuation lines.
func parseStanza(stanza string) map[string]string {
	fields, name := map[string]string{}, ""
	for line := range strings.SplitSeq(stanza, "\n") {
		switch {
		case line == "" || line[0] == '#':
		case line[0] == ' ' || line[0] == '\t':
			fields[name] += "\n" + line
		default:
			key, value, _ := strings.Cut(line, ":")
			name = strings.ToLower(key)
			fields[name] = strings.TrimSpace(value)
		}
	}
	return fields
}

// placeOf normalizes a URL as apt does for comparison, dropping the scheme and the trailing slash.
func placeOf(address string) string {
	_, rest, _ := strings.Cut(address, ":")
	return strings.Trim(rest, "/")
}

// hostOf returns the hostname that an apt origin pin matches, or "" for a local repository.
func hostOf(address string) string {
	if u, err := url.Parse(address); err == nil {
		return u.Hostname()
	}
	return ""
}

func (s aptSource) hasSuite(suites []string) bool {
	return slices.ContainsFunc(s.suites, func(suite string) bool { return slices.Contains(suites, suite) })
}

// overlaps reports whether apt treats s and e as the same repository, in which case their options must agree.
func (s aptSource) overlaps(e entry) bool {
	return s.hasSuite(e.suites) && slices.ContainsFunc(s.urls, func(u string) bool { return placeOf(u) == placeOf(e.url) })
}

func (s aptSource) sharesHost(e entry) bool {
	return slices.ContainsFunc(s.urls, func(u string) bool { return hostOf(u) == hostOf(e.url) })
}

// isSameKey compares two values of Signed-By.
func isSameKey(a, b string) bool {
	words := func(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }
	return slices.Equal(words(a), words(b))
}

// definesID reports whether a dnf configuration file has a section for the repository id.
func definesID(text, id string) bool {
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		if strings.HasPrefix(line, "["+id+"]") {
			return true
		}
	}
	return false
}
