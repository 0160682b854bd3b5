package eval

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// reference matches a dotted path such as var.NAME or NAME.KEY, also as a whole expression. It captures the first two parts.
var reference = model.Pattern(`^(?:\$\{\s*)?(\w+)\.(\w+)(?:\.\w+)*\s*\}?$`)

// conventionalName matches the usual spelling of an environment variable, such as TOKEN or S3_KEY.
var conventionalName = model.Pattern(`^(?:[A-Z]+|[A-Z][A-Z0-9]*(?:_+[A-Z0-9]+)+)$`)

// checkUnhidden reports an entry of `secrets` that refers to a variable or a fact whose value stays visible. That is an
// error, except for an expression, which may compute the name of an environment variable that is unset in this run.
// The message quotes the entry as written, because its evaluated text may be the secret.
func (e *Env) checkUnhidden(name model.Value) {
	written := name.Text
	if p := name.Placeholders; p != nil && len(p.Expressions) > 0 {
		if p.Template != model.PlaceholderByte || e.isVariableName(name.Text) || conventionalName().MatchString(name.Text) {
			return // the entry computes a name
		}
		written = p.Expressions[0]
	}
	if e.isVariableName(written) {
		return
	}
	space, target := splitReference(written)
	subject, isPath := entry.Subject{Property: "secrets"}, written == name.Text && strings.Contains(written, ".")
	if space == "env" && isPath {
		e.sink.Refuse(subject.Problem(name.Pos, `"`+written+`" hides nothing`, "write only the name: secrets: ["+target+"]"))
		return
	}
	kind := "variable"
	if space == "host" {
		kind = "fact"
	}
	if space == "env" || !e.isVisible(space, target) {
		return
	}
	suggestion := "declare " + target + " with secret: true, and remove this entry from secrets"
	if expression, isExpression := strings.CutSuffix(written, "}"); isExpression {
		suggestion += `; if its value is the name of an environment variable, write "` + strings.TrimSpace(expression) + ` + ''}"`
	}
	problem := subject.Problem(name.Pos, `"`+written+`" does not hide the `+kind+" "+target, suggestion)
	if written == name.Text {
		e.sink.Refuse(problem)
		return
	}
	problem.OnceKey = problem.Message
	e.sink.Note(problem)
}

// hideMisspelled redacts the environment variables whose names are one edit away from an entry of `secrets` that names no
// variable. It does not refuse the entry, because a correct entry may be unset in this run, as GH_TOKEN beside GL_TOKEN.
func (e *Env) hideMisspelled(listed string) {
	const (
		minName  = 6 // a shorter name is too often next to an ordinary one, as PAT is to PATH
		minValue = 4 // a shorter value cannot be redacted, and would cause a warning
	)
	if len(listed) < minName || e.isVariableName(listed) {
		return
	}
	for _, pair := range slices.Concat(e.environ.List, e.ListDotenv()) {
		name, text, _ := strings.Cut(pair, "=")
		if similar, _ := spelling.Closest(listed, []string{name}, 2); similar != "" && len(text) >= minValue {
			e.hide(text)
		}
	}
}

// splitReference returns the namespace and the name that an entry of `secrets` may refer to. A single word may be a fact.
func splitReference(written string) (space, name string) {
	match := reference().FindStringSubmatch(written)
	switch {
	case match == nil:
		return "host", written
	case match[1] == "vars":
		return "var", match[2]
	case slices.Contains([]string{"var", "host", "env"}, match[1]):
		return match[1], match[2]
	}
	return "var", match[1]
}

// isVariableName reports whether the manifest or the environment has a variable with the name.
func (e *Env) isVariableName(name string) bool {
	hasName := func(pair string) bool { return strings.HasPrefix(pair, name+"=") }
	environ := slices.Concat(e.environ.List, e.ListDotenv()) // Environ.Get would record a read
	return len(e.findNamed(name)) > 0 || slices.ContainsFunc(environ, hasName)
}

// isVisible reports whether the manifest declares var.NAME or host.NAME, and does not hide its value.
func (e *Env) isVisible(space, name string) bool {
	if space == "host" {
		fact := e.own.byName[name]
		return fact != nil && !ownfacts.IsSecret(fact.node)
	}
	return slices.ContainsFunc(e.findNamed(name), func(v *variable) bool { return !v.secret && !v.isListed })
}
