package model

import "strings"

var (
	unexpandedStart = Pattern(`^(?:(~[a-z_][a-z0-9_-]*|~|\$[A-Z_][A-Z0-9_]*|\$\{[A-Z_][A-Z0-9_]*\})(?:/|$)|(~[\w.-]+|\$[a-z_]\w*|\$\([^)]+\))/)`)
	unexpandedPart  = Pattern(`/(\$(?:HOME|USER|HOSTNAME)|\$\{[A-Z_][A-Z0-9_]*\})(?:[/.]|$)`)
)

// FindUnexpanded returns the beginning of a path that only a shell would expand, such as ~
// or $HOME, and "" without one.
func FindUnexpanded(path string) string {
	if path == "" || path[0] != '~' && path[0] != '$' {
		return ""
	}
	if m := unexpandedStart().FindStringSubmatch(path); m != nil {
		return m[1] + m[2]
	}
	return ""
}

// CheckExpanded returns false after refusing a path that begins with ~ or a variable of a
// shell. It warns of such a variable in the rest of the path.
func (b *Body) CheckExpanded(property string, v Value) bool {
	suggest := func(word string) string { return "write ${env." + strings.Trim(word, "${}") + "}" }
	switch word := FindUnexpanded(v.Text); {
	case strings.HasPrefix(word, "~"):
		b.RefuseAt(v.Pos, property, word+" is not expanded here", "write the home directory out")
		return false
	case strings.HasPrefix(word, "$("):
		b.RefuseAt(v.Pos, property, word+" is not expanded here", "write the path out")
		return false
	case word != "":
		b.RefuseAt(v.Pos, property, word+" is not expanded here", suggest(word)+", or ./"+word+" for that very name")
		return false
	case strings.Contains(v.Text, "/$") && !strings.HasPrefix(v.Text, "./$") && b.Text("ensure") != "absent":
		if m := unexpandedPart().FindStringSubmatch(v.Text); m != nil {
			b.WarnAt(v.Pos, property, m[1]+" is not expanded here", suggest(m[1]))
		}
	}
	return true
}

// RefuseDirectoryName refuses a path that ends in a slash where a file is written.
func (b *Body) RefuseDirectoryName(property string, v Value) {
	if len(v.Text) > 1 && strings.HasSuffix(v.Text, "/") {
		b.RefuseAt(v.Pos, property, "the path ends in /, but a file is written there", "add the name of the file")
	}
}

// IsOctal reports whether digits can only be meant as octal: they are in quotes, or begin
// with 0. YAML reads other digits as a decimal number. So does CCM with all of them.
func (b *Body) IsOctal(v Value) bool { return v.Quoted || !b.CCM && strings.HasPrefix(v.Text, "0") }
