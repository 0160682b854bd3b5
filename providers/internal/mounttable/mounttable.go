// Package mounttable decodes fields of kernel mount tables such as /proc/self/mounts, for the facts, files and selinux
// providers.
package mounttable

import "strings"

// Unescape decodes the kernel's octal escapes in a field, such as \040 for a space.
func Unescape(field string) string {
	if !strings.Contains(field, `\`) { // fast path: building a Replacer is expensive
		return field
	}
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`, `\043`, "#", `\054`, ",").Replace(field)
}
