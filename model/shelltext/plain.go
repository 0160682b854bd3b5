package shelltext

import "strings"

// IsPlain reports whether value is safe in a shell command without quoting, however often the shell parses it. The empty
// string is not plain, because the argument would vanish.
func IsPlain(value string) bool {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.,:/@%+=-"
	return value != "" && strings.Trim(value, plain) == ""
}

// Quote returns word as one argument of a command that a message suggests, so that the user can paste it into a shell. A
// word such as exec#build stays unquoted, because # starts a comment only at the beginning of a word.
func Quote(word string) string {
	if !strings.HasPrefix(word, "#") && IsPlain(strings.ReplaceAll(word, "#", "")) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
