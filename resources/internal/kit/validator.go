package kit

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// The markers in validate: pathMarker and ansibleMarker are replaced by the path of the new file,
// percent by one '%'.
const (
	pathMarker    = "%"
	ansibleMarker = "%s"
	percent       = "%%"
)

// Validator is the command of the property validate. The zero value accepts every file.
type Validator struct {
	Words     []string // with % for the new file
	env       *Env
	base      model.Base
	timeout   time.Duration
	sensitive bool
}

// DecodeValidator reads the property validate, and records its problems in the body.
func (e *Env) DecodeValidator(b *model.Body) Validator {
	val := Validator{env: e, base: b.Base, timeout: b.Duration("timeout"), sensitive: b.Bool("sensitive")}
	v, ok := b.Values["validate"]
	if !ok {
		return val
	}
	if v.Shape == model.List {
		val.Words = b.Texts("validate")
		b.RefuseShellText("validate", v.Items)
	} else {
		var err error
		if val.Words, err = e.Argv(v.Text, escapePercents(v.Placeholders.Each())); err != nil {
			b.Refuse("validate", err.Error(), model.SuggestWithoutProvider(err))
			return val
		}
		if v.Placeholders != nil {
			v.Placeholders.Filled = e.Join(val.Words)
		}
	}
	namesFile := func(word string) bool {
		return strings.Contains(strings.ReplaceAll(word, percent, ""), pathMarker)
	}
	switch {
	case len(val.Words) == 0 || val.Words[0] == "":
		b.Refuse("validate", "command is empty", "")
	case !slices.ContainsFunc(val.Words, namesFile):
		b.Refuse("validate", "nothing in it names the new file", "write % where the file's path belongs")
	}
	return val
}

// escapePercents returns placeholders with every '%' of their values doubled:
// only the manifest's own '%' stands for the new file.
func escapePercents(placeholders []model.Placeholder) []model.Placeholder {
	placeholders = slices.Clone(placeholders)
	for i := range placeholders {
		placeholders[i].Text = strings.ReplaceAll(placeholders[i].Text, pathMarker, percent)
	}
	return placeholders
}

// storedValidator is a validator in the proof of a record. Only new keys may be added.
type storedValidator struct {
	Words []string `json:"words"`
	Dir   string   `json:"dir"`
}

// Store returns the validator as letters, digits, - and _. It returns "" before edition 3, and for one with a secret.
func (v Validator) Store() string {
	words := strings.Join(v.Words, " ")
	if words == "" || !model.ValidatesPrunedEdits.In(v.base.Edition) || v.sensitive || v.env.Redact.Redact(words) != words {
		return ""
	}
	text, _ := json.Marshal(storedValidator{v.Words, v.base.Dir}) // it has only texts
	return base64.RawURLEncoding.EncodeToString(text)
}

// LoadValidator returns the validator of Store. It has no words for "".
func (e *Env) LoadValidator(stored string) Validator {
	var s storedValidator
	text, _ := base64.RawURLEncoding.DecodeString(stored)
	_ = json.Unmarshal(text, &s)              // settle has written it
	if _, err := os.Stat(s.Dir); err != nil { // the project has moved
		s.Dir = "/"
	}
	return Validator{Words: s.Words, env: e, base: model.Base{Dir: s.Dir}}
}

// Inputs returns the files that decide what the validator does, for About.Inputs.
func (v Validator) Inputs() []string { return v.base.FilesOf(v.Words) }

// Find returns why the program of the validator cannot be found, or nil.
func (v Validator) Find() error {
	if len(v.Words) == 0 {
		return nil
	}
	if _, err := v.env.LookPath(v.Words[0], v.base.Dir, v.env.SearchPath(v.base)); err != nil {
		return fmt.Errorf("validate: %w", err)
	}
	return nil
}

// Ready returns the function for disk.NewFile.Ready. The output of a failure goes to the effect.
func (v Validator) Ready(ctx context.Context, effect *model.Effect) func(path string) error {
	if len(v.Words) == 0 {
		return nil
	}
	return func(path string) error {
		exit, err := v.env.Run(ctx, v.command(path))
		if err == nil && exit.Signal == "" && exit.Code == 0 {
			return nil // its output is of no interest, as that of a command that succeeded
		}
		effect.Output += exit.Output
		effect.Truncated = exit.Truncated
		text := v.env.Join(v.Words)
		if v.sensitive {
			text = Hidden
		}
		if err != nil {
			return fmt.Errorf("validate with %s: %w", text, err)
		}
		if exit.Signal == "" {
			effect.Exit = &exit.Code
		}
		return fmt.Errorf("validate with %s: %s", text, exit)
	}
}

// command returns the command that checks the new file at a path.
func (v Validator) command(path string) model.Command {
	argv := slices.Clone(v.Words)
	replacer := strings.NewReplacer(percent, pathMarker, ansibleMarker, path, pathMarker, path)
	for i, word := range argv {
		argv[i] = replacer.Replace(word)
	}
	cmd := v.env.Command(v.base, argv)
	cmd.Timeout, cmd.Sensitive = cmp.Or(v.timeout, programTimeout), v.sensitive
	return cmd
}
