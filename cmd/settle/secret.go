package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/escape"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/render"
	"github.com/settle-cm/settle/cmd/internal/source"
	manifestentry "github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/replace"
)

// keyFlags are the flags of every command that may decrypt a file.
type keyFlags struct {
	Identity []string `sep:"none" placeholder:"FILE" help:"A private age or ssh key for encrypted values. Default: SETTLE_IDENTITY, else your ssh key, and for root the ssh host key. Repeatable."`
}

func (f keyFlags) keys() *encrypted.Keys {
	return encrypted.NewKeys(encrypted.Options{Files: f.Identity, Ask: true})
}

// secretCommands maintain files of encrypted values.
type secretCommands struct {
	Edit  secretEditCommand  `cmd:"" help:"Create or change a file of encrypted values in your editor."`
	Rekey secretRekeyCommand `cmd:"" help:"Encrypt files again, after their recipients have changed."`
}

type secretEditCommand struct {
	File string `arg:"" help:"The file; its name ends in .age."`
	keyFlags
}

// Help is shown by settle secret edit --help.
func (*secretEditCommand) Help() string {
	return `Opens the values in $EDITOR, and encrypts them for the public age and ssh keys in FILE.recipients, or else in .recipients beside the file.

Examples:

    cat ~/.ssh/id_ed25519.pub >>.recipients
    settle secret edit secrets.yaml.age`
}

// Validate refuses a name under which settle would not decrypt the file. kong calls it.
func (c *secretEditCommand) Validate() error {
	if c.File != "" && !strings.HasSuffix(c.File, encrypted.Extension) {
		return fmt.Errorf("the name of an encrypted file ends in %s: write %s", encrypted.Extension, c.File+encrypted.Extension)
	}
	return nil
}

func (c *secretEditCommand) run(a *app) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	f := secretFile{path: c.File, keys: c.keys()}
	refused := f.open(ctx, true)
	if refused == nil {
		refused = a.editSecret(ctx, &f)
	}
	return []exit.Ending{a.endSecret(ctx, refused)}
}

// editSecret runs the editor until the text is valid, or the user gives up.
func (a *app) editSecret(ctx context.Context, f *secretFile) *exit.Refusal {
	for before := f.text; ; {
		var err error
		if f.text, err = encrypted.Edit(ctx, f.path, f.text); err != nil {
			return f.refuse(exit.Failed, err)
		}
		problems := checkValues(f.path, f.text)
		switch {
		case bytes.Equal(f.text, before):
			a.tellSecret("%s: unchanged", f.path)
			return nil
		case len(problems) == 0:
			return a.saveSecret(f)
		}
		for _, p := range problems {
			if !a.canAsk { // the message may quote a value, and a log would keep it
				p.Advice = model.Advice{Message: "not a valid map of values", Suggestion: "write NAME: VALUE, with the value in single quotes"}
			}
			a.err.PrintText(render.ProblemLine(p))
		}
		if !a.askAgain(ctx) {
			return f.refuse(exit.Invalid, errors.New("nothing was changed"))
		}
	}
}

// checkValues returns the mistakes in the text of a file of values.
func checkValues(path string, text []byte) model.Problems {
	sink := manifestentry.NewSink(path)
	if f, ok := outside.Parse(outside.File{Path: path, Bytes: text}, sink); ok {
		for _, n := range f.Pairs() {
			outside.ReadData(f.File, n, sink)
		}
	}
	return sink.Problems()
}

// askAgain reports whether the user wants to return to the editor.
func (a *app) askAgain(ctx context.Context) bool {
	if !a.canAsk {
		return false
	}
	a.err.PrintMark("edit again? [Y/n] ")
	a.err.Flush()
	again := make(chan bool, 1)
	go func() {
		answer, err := bufio.NewReader(a.in).ReadString('\n')
		again <- err == nil && !strings.HasPrefix(strings.ToLower(strings.TrimSpace(answer)), "n")
	}()
	select {
	case yes := <-again:
		return yes
	case <-ctx.Done():
		return false
	}
}

type secretRekeyCommand struct {
	Paths []string `arg:"" optional:"" name:"file" sep:"none" help:"Encrypted files, or directories with them. Default: this directory."`
	keyFlags
}

// Help is shown by settle secret rekey --help.
func (*secretRekeyCommand) Help() string {
	return `Encrypts each file for the keys that its list of recipients has now. Below a directory it takes every *.age file that has such a list. A key that was removed still opens older copies of a file, so change the values too.

Examples:

    ssh-keyscan -t ed25519 web1 >>.recipients
    settle secret rekey`
}

func (c *secretRekeyCommand) run(a *app) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	if len(c.Paths) == 0 {
		c.Paths = []string{"."}
	}
	keys := c.keys()
	var endings []exit.Ending
	for _, path := range c.Paths {
		files, err := a.listEncrypted(path)
		if err != nil {
			endings = append(endings, a.endSecret(ctx, (&secretFile{path: path}).refuse(exit.Unreadable, err)))
		}
		for _, file := range files {
			f := secretFile{path: file, keys: keys}
			refused := f.open(ctx, false)
			if refused == nil {
				refused = a.saveSecret(&f)
			}
			if endings = append(endings, a.endSecret(ctx, refused)); ctx.Err() != nil {
				return endings
			}
		}
	}
	return endings
}

// listEncrypted returns a file itself, or the encrypted files with recipients below a directory.
func (a *app) listEncrypted(top string) ([]string, error) {
	if info, err := os.Stat(top); err != nil || !info.IsDir() {
		return []string{top}, nil //nolint:nilerr // opening the file reports it
	}
	var files []string
	err := fs.WalkDir(os.DirFS(top), ".", func(name string, d fs.DirEntry, err error) error {
		switch path := filepath.Join(top, name); {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == ".git":
			return fs.SkipDir
		case d.Type().IsRegular() && strings.HasSuffix(name, encrypted.Extension):
			if _, err := encrypted.ReadRecipients(path); errors.Is(err, encrypted.ErrNoRecipients) {
				a.err.PrintText(escape.Text("warning: " + path + " is left as it is: " + err.Error()))
			} else {
				files = append(files, path)
			}
		}
		return nil
	})
	if err == nil && len(files) == 0 {
		err = model.NewAdvice("no *.age file with recipients is below it", "create one with settle secret edit")
	}
	return files, err
}

// secretFile is an encrypted file while a command changes it.
type secretFile struct {
	path string
	keys *encrypted.Keys
	to   encrypted.Recipients
	text []byte // in clear
}

// open decrypts the file and reads its recipients. It does both before the user types anything.
func (f *secretFile) open(ctx context.Context, mayBeNew bool) *exit.Refusal {
	data, err := source.ReadFile(ctx, f.path, strings.NewReader(""))
	switch {
	case err == nil:
		f.text, err = f.keys.Decrypt(data)
	case mayBeNew && errors.Is(err, fs.ErrNotExist):
		err = nil
	}
	if err == nil {
		f.to, err = encrypted.ReadRecipients(f.path)
	}
	if err == nil { // some kinds of keys cannot be mixed
		_, err = encrypted.Encrypt(nil, f.to)
	}
	if err != nil {
		return f.refuse(exit.Unreadable, err)
	}
	return nil
}

func (f *secretFile) refuse(code int, err error) *exit.Refusal {
	return exit.Refuse(code, "%s: %s", f.path, model.AdviceOf(err))
}

// saveSecret encrypts the text and replaces the file, with its mode and behind its links.
func (a *app) saveSecret(f *secretFile) *exit.Refusal {
	data, err := encrypted.Encrypt(f.text, f.to)
	if err != nil {
		return f.refuse(exit.Failed, err)
	}
	path, mode := f.path, fs.FileMode(0o644)
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	if info, err := os.Stat(path); err == nil {
		mode = info.Mode().Perm()
	}
	if err := replace.File(path, data, mode); err != nil {
		return f.refuse(exit.Unwritten, replace.ExplainError(err))
	}
	a.tellSecret("%s: encrypted for %s in %s", f.path, model.CountNoun(f.to.Count(), "key"), f.to.Path)
	if !f.keys.Fit(data) {
		a.err.PrintText(escape.Text("warning: your key is not in " + f.to.Path + ", so you cannot open " + f.path + " again"))
	}
	return nil
}

func (a *app) tellSecret(format string, args ...any) {
	if !a.Quiet {
		a.print([]byte(escape.Text(fmt.Sprintf(format, args...)) + "\n"))
	}
}

// endSecret prints why a file was not changed, if there is a reason.
func (a *app) endSecret(ctx context.Context, refused *exit.Refusal) exit.Ending {
	if refused != nil {
		a.err.PrintError(refused.Error())
	}
	return exit.Ending{Refused: refused, Cause: context.Cause(ctx)}
}
