package shelltext

import "strings"

// IsPlain reports whether value is safe in a shell command without quoting, however often the shell parses it. The empty
// string is not plain, because the argument would vanish.
func IsPlain(value string) bool {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.,:/@%+=-"
	return value != "" && strings.Trim(value, plain) == ""
}
