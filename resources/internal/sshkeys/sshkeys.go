// Package sshkeys parses and compares authorized_keys lines, mainly for the `user` and `authorized_key` types. It does no
// IO. Start at [Describe].
package sshkeys

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/settle-cm/settle/model"
)

// fieldsOf is the number of wire-format fields in a public key of each type, including the type name.
var fieldsOf = map[string]int{
	"ssh-ed25519": 2, "ssh-rsa": 3, "ssh-dss": 5,
	"ecdsa-sha2-nistp256": 3, "ecdsa-sha2-nistp384": 3, "ecdsa-sha2-nistp521": 3,
	"sk-ssh-ed25519@openssh.com": 3, "sk-ecdsa-sha2-nistp256@openssh.com": 4,
}

// splitWords splits a line as sshd does, ignoring Unicode spaces.
func splitWords(line string) []string {
	return strings.FieldsFunc(line, func(c rune) bool { return strings.ContainsRune(" \t\r\n", c) })
}

// Describe returns the line with the key replaced by its fingerprint, as ssh-keygen -l prints it. It returns an error if
// sshd would not parse the line as a key.
func Describe(line string) (string, error) {
	options, rest := cutOptions(strings.TrimSpace(line))
	words := splitWords(rest)
	if len(words) < 2 {
		return "", adviseShape(line)
	}
	blob, err := base64.StdEncoding.DecodeString(words[1])
	fields, whole := split(blob)
	count, isKnown := fieldsOf[words[0]]
	switch isNamed := len(fields) > 0 && fields[0] == words[0]; {
	case !isKnown && !isNamed:
		return "", adviseShape(line)
	case strings.Contains(words[0], "-cert-"):
		return "", model.NewAdvice("it is a certificate, not a public key", "write the key of its authority, with cert-authority in front")
	case err != nil || !whole || !isNamed || isKnown && len(fields) != count:
		return "", model.NewAdvice("the "+words[0]+" key is damaged or incomplete", "copy the whole line of the .pub file again")
	}
	sum := sha256.Sum256(blob)
	words[1] = "SHA256:" + base64.RawStdEncoding.EncodeToString(sum[:])
	return strings.TrimSpace(options + " " + strings.Join(words, " ")), nil
}

// KeyOf returns the key of a line without its options and its comment.
func KeyOf(line string) string {
	_, rest := cutOptions(line)
	words := splitWords(rest)
	return strings.Join(words[:min(2, len(words))], " ")
}

// FindSources returns the value of a line's from= option, or "*" if there is none.
func FindSources(line string) string {
	options, _ := cutOptions(line)
	_, rest, found := strings.Cut(","+strings.ToLower(options), `,from="`)
	if !found {
		return "*"
	}
	list, _, _ := strings.Cut(rest, `"`)
	return list
}

// Check returns an error unless a line is exactly one valid key. sshd would treat a second key as the first key's comment.
func Check(line string) error {
	if hasSecondKey(line) {
		return model.NewAdvice("two keys are on one line", "write a list, or begin a text of several lines with |; a file of several keys needs a line end after each")
	}
	err := CheckFirst(line)
	if space, isOdd := findOddSpace(line); err != nil && isOdd {
		return model.NewAdvice(fmt.Sprintf("it has the space %U, which sshd does not take for one", space), "type a plain space there, or copy the .pub file itself")
	}
	return err
}

// CheckFirst returns an error if sshd would reject the line's first key or its options.
func CheckFirst(line string) error {
	if _, err := Describe(line); err != nil {
		return err
	}
	return checkOptions(OptionsOf(line))
}

// hasSecondKey reports whether a line has a second key, even with no space before it.
func hasSecondKey(line string) bool {
	_, rest := cutOptions(line)
	words := strings.Fields(rest)
	for i := 2; i < len(words); i++ {
		blob, _ := base64.StdEncoding.DecodeString(words[i]) // other words yield no fields
		fields, _ := split(blob)
		if len(fields) == 0 || !strings.HasSuffix(words[i-1], fields[0]) {
			continue
		}
		if _, err := Describe(fields[0] + " " + words[i]); err == nil {
			return true
		}
	}
	return false
}

// findOddSpace returns the first non-ASCII space in a line, if replacing such spaces with plain ones makes it a valid key.
func findOddSpace(line string) (space rune, isOdd bool) {
	plain := strings.Map(func(c rune) rune {
		if c <= unicode.MaxASCII || !unicode.IsSpace(c) {
			return c
		}
		space = cmp.Or(space, c)
		return ' '
	}, line)
	return space, space != 0 && CheckFirst(plain) == nil
}

func adviseShape(line string) error {
	if strings.HasSuffix(line, ".pub") || strings.Contains(line, "://") {
		return model.NewAdvice("it names a file, and is not a public key", "write the line that the file contains")
	}
	return model.NewAdvice("it is not a public key", "write the line of the .pub file, such as ssh-ed25519 AAAA… ana@laptop")
}

// cutOptions splits a line before the type of its key. Options end at the first blank
// outside of double quotes.
func cutOptions(line string) (options, rest string) {
	for _, prefix := range []string{"ssh-", "ecdsa-", "sk-"} {
		if strings.HasPrefix(line, prefix) {
			return "", line
		}
	}
	quoted := false
	for i := 0; i < len(line); i++ {
		switch {
		case strings.HasPrefix(line[i:], `\"`):
			i++
		case line[i] == '"':
			quoted = !quoted
		case !quoted && (line[i] == ' ' || line[i] == '\t'):
			return line[:i], line[i:]
		}
	}
	return line, ""
}

// split returns the length-prefixed strings in an SSH wire-format blob, and whether no bytes are left over.
func split(blob []byte) (fields []string, whole bool) {
	for len(blob) >= 4 && uint64(binary.BigEndian.Uint32(blob)) <= uint64(len(blob)-4) {
		end := 4 + int(binary.BigEndian.Uint32(blob))
		fields, blob = append(fields, string(blob[4:end])), blob[end:]
	}
	return fields, len(blob) == 0
}

// Lines returns the lines of a file that are neither empty nor comments.
func Lines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			lines = append(lines, line)
		}
	}
	return lines
}

// Without returns the lines that are not in others, formatted by Describe. A line that is not a key becomes a placeholder,
// since a user's file may contain anything.
func Without(lines, others []string) (described []string) {
	for _, line := range lines {
		if slices.Contains(others, line) {
			continue
		}
		text, err := Describe(line)
		if err != nil {
			text = "(a line that is not a key)"
		}
		described = append(described, strings.ToValidUTF8(text, "\uFFFD"))
	}
	return described
}
