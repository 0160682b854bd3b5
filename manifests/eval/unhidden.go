package eval

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/model"
)

// reference matches var.NAME and host.NAME, also as a whole expression. It captures the namespace and the name.
var reference = model.Pattern(`^(?:\$\{\s*)?(var|host)\.(\w+)\s*\}?$`)

// conventionalName matches the usual spelling of an environment variable, such as TOKEN or S3_KEY.
var conventionalName = model.Pattern(`^(?:[A-Z]+|[A-Z][A-Z0-9]*(?:_+[A-Z0-9]+)+)$`)

// noteUnhidden adds a note if an entry of `secrets` refers to a variable or a fact whose value stays visible. The note
// quotes the entry as written, because its evaluated text may be the secret.
func (e *Env) noteUnhidden(name model.Value) {
	written := name.Text
	if p := name.Placeholders; p != nil && len(p.Expressions) > 0 {
		if p.Template != model.PlaceholderByte || e.isVariableName(name.Text) || conventionalName().MatchString(name.Text) {
			return // the entry computes a name
		}
		written = p.Expressions[0]
	}
	space, target := "host", written
	if match := reference().FindStringSubmatch(written); match != nil {
		space, target = match[1], match[2]
	} else if e.isVariableName(written) {
		return
	}
	kind := "variable"
	if space == "host" {
		kind = "fact"
	}
	if !e.isVisible(space, target) {
		return
	}
	suggestion := "declare " + target + " with secret: true, and remove this entry from secrets"
	if strings.HasPrefix(written, "$") {
		suggestion += `; if its value is the name of an environment variable, write "${` + space + "." + target + ` + ''}"`
	}
	note := entry.Subject{Property: "secrets"}.Problem(name.Pos, `"`+written+`" does not hide the `+kind+" "+target, suggestion)
	note.OnceKey = note.Message
	e.sink.Note(note)
}

// isVariableName reports whether the manifest or the environment has a variable with the name.
func (e *Env) isVariableName(name string) bool {
	hasName := func(pair string) bool { return strings.HasPrefix(pair, name+"=") }
	return len(e.findNamed(name)) > 0 || slices.ContainsFunc(e.environ.List, hasName) // Environ.Get would record a read
}

// isVisible reports whether the manifest declares var.NAME or host.NAME, and does not hide its value.
func (e *Env) isVisible(space, name string) bool {
	if space == "host" {
		fact := e.own.byName[name]
		return fact != nil && !ownfacts.IsSecret(fact.node)
	}
	return slices.ContainsFunc(e.findNamed(name), func(v *variable) bool { return !v.secret && !v.isListed })
}
