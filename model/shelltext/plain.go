package shelltext

import "strings"

// IsPlain reports whether a value cannot become syntax of a shell: it is one word or a part
// of one, however often it is read. An empty value is not plain, because its word would vanish.
func IsPlain(value string) bool {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.,:/@%+=-"
	return value != "" && strings.Trim(value, plain) == ""
}
