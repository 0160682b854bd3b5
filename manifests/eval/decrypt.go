package eval

import (
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/manifests/internal/secretparts"
	"github.com/settle-cm/settle/manifests/internal/templates"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// MayLackKeys reports whether loading goes on without the key of an encrypted file: nothing is going to be applied.
func (e *Env) MayLackKeys() bool { return e.files.MaySkip != nil }

// DecryptSource returns the clear text of the encrypted file that a resource copies. It returns
// false after reporting why it cannot; without a key that is only a note where MayLackKeys holds.
func (e *Env) DecryptSource(f Frame, path model.Value) (string, bool) {
	text, ok := e.files.DecryptSource(f.Subject, f.File, f.Dir, path)
	if model.HidesDecryptedLines.In(e.edition) {
		e.hideLines(text)
	}
	return text, ok
}

const shortestLine, shortestPassword = 16, 6

var (
	assignment = model.Pattern(`^(?:export +)?"?([\w.-]+)"?\s*(?:=|: )\s*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^=].*?)),?(\s+#.*)?$`)
	secretName = model.Pattern(`(?i)pass|pw|psk|dsn|secret|token|key|salt|auth|credential|hook`)
	systemPath = model.Pattern(`^/(etc|home|opt|root|run|srv|usr|var)/`)
)

// hideLines has the secrets in a decrypted file redacted, because programs quote them in their errors.
func (e *Env) hideLines(text string) {
	const largest = 64 << 10
	if len(text) > largest || !utf8.ValidString(text) {
		return
	}
	shortest := shortestLine
	if !strings.Contains(strings.TrimSpace(text), "\n") {
		shortest = shortestPassword
	}
	for line := range strings.Lines(text) {
		for _, found := range findSecrets(strings.TrimSpace(line), shortest) {
			e.addSecret(found)
		}
	}
}

// hideLongLines has all lines of a text redacted that are long enough for that.
func (e *Env) hideLongLines(text string) {
	for _, line := range secretparts.ListLines(text) {
		e.addSecret(line)
	}
}

// findSecrets returns the parts of such a line that are unlikely to stand elsewhere, as the name of a host or a path would.
func findSecrets(line string, shortest int) []string {
	m, found := assignment().FindStringSubmatch(line), secret.ListCredentials(line)
	if m == nil {
		if len(line) >= shortest && !strings.HasPrefix(line, "-----") && (line[0] != '#' || secretName().MatchString(line)) {
			return append(found, line)
		}
		return found
	}
	name, text, comment := m[1], m[2]+m[3]+strings.Trim(m[4], `"'`), m[5]
	isSecret := secretName().MatchString(name) || strings.Contains(text, "=") && secretName().MatchString(text)
	for _, part := range []string{text, text + comment} { // not every format has comments
		if isSecret && len(part) >= shortestPassword && !systemPath().MatchString(part) {
			found = append(found, part)
		}
	}
	return found
}

// noteVault reports a template that is a vault, whose ciphertext would go into the file.
func (e *Env) noteVault(f Frame, t *template) {
	if !outside.IsVault([]byte(t.text)) {
		return
	}
	p := f.Problem(model.Pos{File: t.file.Path, Line: 1, Column: 1}, "the template is encrypted with ansible-vault", "name a Jinja template under jinja, or use source with decrypt: true")
	if !model.RefusesEncryptedCopies.In(e.editionOf(f)) {
		e.sink.Note(p)
		return
	}
	e.sink.Refuse(p)
}

// IsVault reports whether a file that a resource names is encrypted with ansible-vault.
func (e *Env) IsVault(f Frame, path model.Value) bool {
	abs, _ := templates.Locate(f.File, f.Dir, path.Text)
	return e.files.Peek != nil && e.jinja.FindPlain(abs) == nil && outside.IsVault(e.files.Peek(abs))
}

// DecryptsVault reports whether the source of a resource without a decrypt of its own is a vault that the defaults decrypt.
// It reports a vault that would be copied as it is, because Ansible would decrypt it.
func (e *Env) DecryptsVault(f Frame, path model.Value, isDefault bool) bool {
	if !e.IsVault(f, path) {
		return false
	}
	if isDefault && model.DecryptsByDefaults.In(e.edition) {
		return true
	}
	const suggestion = "set decrypt: true for its clear text, or decrypt: false to keep it encrypted"
	if model.RefusesEncryptedCopies.In(e.edition) {
		e.sink.Refuse(f.Problem(path.Pos, "the file is encrypted with ansible-vault", suggestion))
	} else {
		e.sink.Note(f.Problem(path.Pos, "the file is copied as it is, encrypted with ansible-vault", suggestion))
	}
	return false
}
