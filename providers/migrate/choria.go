package migrate

import "strings"

// firstChoriaHeader is the first line of the configuration that `provision` wrote in the first build of 0.1, commit da326fe.
const firstChoriaHeader = "# written by settle from what the helper answers; changes made here are lost\n"

// ChoriaConfig replaces the former first line of a Choria server's configuration with header, the line that settle writes now.
func ChoriaConfig(text, header string) string {
	if rest, isOld := strings.CutPrefix(text, firstChoriaHeader); isOld {
		return header + rest
	}
	return text
}
