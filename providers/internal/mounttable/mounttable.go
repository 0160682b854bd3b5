// Package mounttable reads the fields of the kernel's tables of mounts.
package mounttable

import "strings"

// Unescape returns a field without the kernel's escapes.
func Unescape(field string) string {
	if !strings.Contains(field, `\`) { // a replacer builds a large table
		return field
	}
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`, `\043`, "#", `\054`, ",").Replace(field)
}
