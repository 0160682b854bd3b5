package model

import "strings"

var (
	unexpandedStart = Pattern(`^(?:(~[a-z_][a-z0-9_-]*|~|\$[A-Z_][A-Z0-9_]*|\$\{[A-Z_][A-Z0-9_]*\})(?:/|$)|(~[\w.-]+|\$[a-z_]\w*|\$\([^)]+\))/)`)
	unexpandedPart  = Pattern(`/(\$(?:HOME|USER|HOSTNAME)|\$\{[A-Z_][A-Z0-9_]*\})(?:[/.]|$)`)
)

// These regular expressions match what only a shell expands, and what a command's `environment` cannot have as literal text.
const (
	// UsualVariable matches the variables that are no plausible part of a password, a hash or a linker option.
	UsualVariable = `\$(?:HOME|USER|PWD|[A-Z_]*PATH)\b|\$\{(?:HOME|USER|PWD|[A-Z_]*PATH)\}`
	// HomeInList matches ~/ at the start of a value, or of a directory in a list such as PATH. It does not match host:~/dir.
	HomeInList = `^~/|^[/$.\x00]\S*:~/|^\S*:~/\S*:`
)

// FindUnexpanded returns a prefix of path that only a shell would expand, such as ~ or $HOME, or "" if there is none.
func FindUnexpanded(path string) string {
	if path == "" || path[0] != '~' && path[0] != '$' {
		return ""
	}
	if m := unexpandedStart().FindStringSubmatch(path); m != nil {
		return m[1] + m[2]
	}
	return ""
}

// CheckExpanded reports a validation error and returns false if a path begins with ~ or a shell variable. A shell variable
// later in the path causes a warning.
func (b *Body) CheckExpanded(property string, v Value) bool {
	suggest := func(word string) string { return "write ${env." + strings.Trim(word, "${}") + "}" }
	switch word := FindUnexpanded(v.Text); {
	case word == "~" && !b.CCM:
		b.RefuseAt(v.Pos, property, "~ is not expanded here", "write ${env.HOME} for the home of the user who runs settle")
		return false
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

// RefuseDirectoryName reports a validation error if the path of a file ends in a slash.
func (b *Body) RefuseDirectoryName(property string, v Value) {
	if len(v.Text) > 1 && strings.HasSuffix(v.Text, "/") {
		b.RefuseAt(v.Pos, property, "the path ends in /, but a file is written there", "add the name of the file")
	}
}

// IsOctal reports whether a number is unambiguously octal: it is quoted, or begins with 0. YAML reads other digits as
// decimal, and CCM manifests do so even with a leading 0.
func (b *Body) IsOctal(v Value) bool { return v.Quoted || !b.CCM && strings.HasPrefix(v.Text, "0") }
