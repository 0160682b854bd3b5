package secretfiles

import (
	"context"
	"crypto/rand"
	"io"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/providers/replace"
)

// Setting holds the arguments of `settle secret set`.
type Setting struct {
	Path, Name string
	Generate   bool // generate a random value instead of reading one
	Force      bool // overwrite an existing value
}

// Set stores one value in a file of encrypted values. It never prints the value.
func (e *Editor) Set(ctx context.Context, s Setting) exit.Ending {
	if _, refused := e.openValues(s); refused != nil { // fail before the user types the value
		return e.refuse(ctx, refused.Code, s.Path, refused.Err)
	}
	text, err := e.obtainValue(ctx, s)
	if err != nil {
		return e.refuse(ctx, exit.Invalid, s.Path, err)
	}
	if unlock, err := replace.LockDir(filepath.Dir(s.Path)); err == nil { // some file systems have no locks
		defer unlock()
	}
	v, refused := e.openValues(s) // reread: another process may have changed the file
	if refused != nil {
		return e.refuse(ctx, refused.Code, s.Path, refused.Err)
	}
	if v.file.Text, err = v.with(s.Name, text); err != nil {
		return e.refuse(ctx, exit.Invalid, s.Path, err)
	}
	if _, short := secret.New([]string{text}); len(short) > 0 {
		e.Err.Warn("the value has fewer than four characters, so settle cannot hide it in output")
	}
	return e.save(ctx, v.file)
}

// openValues decrypts and parses s.Path, and returns an error if the variable must not be set there.
func (e *Editor) openValues(s Setting) (*values, *exit.Refusal) {
	f, err := e.Keys.Open(s.Path, true)
	if err != nil {
		return nil, &exit.Refusal{Code: exit.Unreadable, Err: err}
	}
	if hidden := strings.TrimSuffix(s.Path, encrypted.Extension); f.Text == nil && vault.IsFile(hidden) {
		return nil, exit.Refuse(exit.Usage, "settle would read this file in place of the vault %s; first move all of its values here with settle secret edit", hidden)
	}
	if !isForValues(f, nil) {
		return nil, exit.Refuse(exit.Usage, "this is no file of values; use a name such as secrets.yaml.age, or settle secret edit for a whole file")
	}
	v, err := readValues(f)
	if err != nil {
		return nil, &exit.Refusal{Code: exit.Invalid, Err: err}
	}
	if _, isSet := v.byName[s.Name]; isSet && !s.Force {
		return nil, exit.Refuse(exit.Failed, "%s has a value already; --force replaces it", s.Name)
	}
	return v, nil
}

func (e *Editor) obtainValue(ctx context.Context, s Setting) (string, error) {
	if s.Generate {
		return generatePassword(), nil
	}
	text, err := e.readValue(ctx, s.Name)
	switch {
	case err != nil:
		return "", err
	case strings.TrimSpace(text) == "": // e.g. the command piped into settle failed
		return "", model.NewAdvice("standard input has no value, so nothing was changed", "pipe the value into settle, or give --generate")
	case !utf8.ValidString(text) || strings.Contains(text, "\x00"):
		return "", model.NewAdvice("the value is not text in UTF-8", "convert it, or encode it with base64")
	}
	return text, nil
}

// readValue reads the secret from standard input. It strips the newline that echo and editors add to a single line.
// Multi-line input keeps its final newline, which programs expect after a PEM key.
func (e *Editor) readValue(ctx context.Context, name string) (string, error) {
	if in, ok := e.In.(io.Writer); ok && terminal.IsTerminal(in) {
		return e.askValue(ctx, name)
	}
	data, err := argfiles.ReadFile(ctx, "-", e.In)
	text := model.DecodeText(string(data))
	if line := strings.TrimRight(text, "\r\n"); !strings.Contains(line, "\n") {
		return line, err
	}
	return text, err
}

// askValue prompts twice, because the input is not echoed.
func (e *Editor) askValue(ctx context.Context, name string) (string, error) {
	text, err := e.Err.AskPassword(ctx, e.In, "value of "+name+": ")
	if err != nil {
		return "", err
	}
	if strings.TrimSpace(text) == "" {
		terminal.DiscardInput(ctx, e.In)
		return "", model.NewAdvice("the answer is empty, so nothing was changed", "type the value, or give --generate")
	}
	again, err := e.Err.AskPassword(ctx, e.In, "the same again: ")
	if err == nil && again != text {
		terminal.DiscardInput(ctx, e.In)
		err = model.NewAdvice("the two values differ, so nothing was changed", "try again, or give a value of several lines with <FILE")
	}
	return text, err
}

// generatePassword returns 32 random letters and digits, which need no quoting in a URL, a shell or SQL.
func generatePassword() string {
	const alphabet, length = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", 32
	var password []byte
	for b := make([]byte, 1); len(password) < length; {
		_, _ = rand.Read(b)            // never fails: crypto/rand ends the program instead
		if int(b[0]) < len(alphabet) { // rejection sampling avoids modulo bias
			password = append(password, alphabet[b[0]])
		}
	}
	return string(password)
}
