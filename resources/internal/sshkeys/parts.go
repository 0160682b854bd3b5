package sshkeys

import "strings"

// Fingerprint returns the fingerprint of a line's key, or "" if there is no key.
func Fingerprint(line string) string {
	described, _ := Describe(KeyOf(line))
	_, fingerprint, _ := strings.Cut(described, " ")
	return fingerprint
}

// OptionsOf returns the options with which a line begins.
func OptionsOf(line string) string {
	options, _ := cutOptions(line)
	return options
}

// AddOptions prepends options to a line's existing options.
func AddOptions(options, line string) string {
	switch {
	case options == "":
		return line
	case OptionsOf(line) == "":
		return options + " " + line
	}
	return options + "," + line
}

// CutHosts splits a line of known_hosts into its marker, its hosts, and the key with its comment. The first two may be missing.
func CutHosts(line string) (marker, hosts, key string) {
	words := strings.Fields(line)
	if len(words) > 0 && words[0][0] == '@' {
		marker, words = words[0], words[1:]
	}
	if len(words) > 2 && !strings.HasPrefix(words[1], "AAAA") {
		hosts, words = words[0], words[1:]
	}
	return marker, hosts, strings.Join(words, " ")
}
