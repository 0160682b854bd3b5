package sshd

import "slices"

// ListLifted returns the keywords AllowUsers and AllowGroups that file sets in c, and that no line of next sets for the
// same connections. Without such a line, sshd admits everyone.
func (c Config) ListLifted(file string, next Config) (keywords []string) {
	for _, l := range c {
		remains := func(n Line) bool { return n.Key == l.Key && (n.match == nil || slices.Equal(n.match, l.match)) }
		isAllowList := l.Key == "allowusers" || l.Key == "allowgroups"
		if isAllowList && l.file == file && !slices.ContainsFunc(next, remains) {
			keywords = append(keywords, l.name)
		}
	}
	return keywords
}
