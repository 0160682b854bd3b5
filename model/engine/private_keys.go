package engine

import (
	"path"
	"strings"

	"github.com/settle-cm/settle/model"
)

var (
	// keyMarker matches the first or last line of a private key in the PEM, OpenSSH or OpenPGP format.
	keyMarker = model.Pattern(`-----(BEGIN|END) [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----`)
	// keyData matches a diff line of base64. keyFiller matches the other lines within a key: a header such as Proc-Type, an
	// empty line, or a line that is already hidden.
	keyData   = model.Pattern(`^[-+ ]\s*[A-Za-z0-9+/=]+\s*$`)
	keyFiller = model.Pattern(`^[-+ ]\s*(\*\*\*|(Proc-Type|DEK-Info|Version|Comment): .*)?\s*$|^\\ `)
	// inlineKey matches a key within one line: PEM in a JSON string, and the keys of age and WireGuard. The group stays visible.
	inlineKey = model.Pattern(`(PRIVATE KEY-----|AGE-SECRET-KEY-(?:PQ-)?|(?:Private|Preshared)Key *= *)(?:\\[rn]| )*[A-Za-z0-9+/=]{40}[A-Za-z0-9+/=\\ ]*`)
	// seedLine matches a diff line with an ed25519 seed as Choria stores it.
	seedLine = model.Pattern(`^[-+ ][0-9a-fA-F]{64}\s*$`)
)

// hidePrivateKeys returns a unified diff with *** in place of private keys, and of the seed in a file named *.seed. The
// other lines stay visible, such as a certificate in the same file, or a script that only mentions a key.
func hidePrivateKeys(diff string) string {
	if !strings.Contains(diff, "KEY") && !strings.Contains(diff, "Key") && !strings.Contains(diff, ".seed") {
		return diff
	}
	lines := strings.Split(inlineKey().ReplaceAllString(diff, "$1***"), "\n")
	isSeedFile := false
	for i, line := range lines {
		switch marker := keyMarker().FindStringSubmatch(line); {
		case i > 0 && strings.HasPrefix(lines[i-1], "--- ") && strings.HasPrefix(line, "+++ "):
			isSeedFile = path.Ext(lines[i-1]) == ".seed" || path.Ext(line) == ".seed"
		case isSeedFile && seedLine().MatchString(line):
			lines[i] = line[:1] + "***"
		case marker == nil:
		case marker[1] == "BEGIN":
			hideKeyData(lines, i, 1)
		default: // a hunk may begin within the key
			hideKeyData(lines, i, -1)
		}
	}
	return strings.Join(lines, "\n")
}

// hideKeyData hides the lines of base64 after lines[marker], or before it if step is -1. It leaves them if all are short,
// like the words fi and done in a script.
func hideKeyData(lines []string, marker, step int) {
	const minKeyLine = 40
	var found []int
	longest := 0
	for i := marker + step; i >= 0 && i < len(lines); i += step {
		if keyData().MatchString(lines[i]) {
			found = append(found, i)
			longest = max(longest, len(strings.TrimSpace(lines[i][1:])))
		} else if !keyFiller().MatchString(lines[i]) {
			break
		}
	}
	if longest < minKeyLine {
		return
	}
	for _, i := range found {
		lines[i] = lines[i][:1] + "***"
	}
}
