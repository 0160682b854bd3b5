package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/render"
	manifestentry "github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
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
	keys := c.keys()
	f, err := keys.Open(c.File, true)
	if err != nil {
		return []exit.Ending{a.refuseSecret(ctx, exit.Unreadable, c.File, err)}
	}
	for before := f.Text; ; {
		if f.Text, err = encrypted.Edit(ctx, f.Path, f.Text); err != nil {
			return []exit.Ending{a.refuseSecret(ctx, exit.Failed, f.Path, err)}
		}
		switch {
		case bytes.Equal(f.Text, before):
			a.say(f.Path + ": unchanged")
			return nil
		case a.checkValues(f):
			return []exit.Ending{a.saveSecret(ctx, keys, f)}
		case !a.askAgain(ctx):
			return []exit.Ending{a.refuseSecret(ctx, exit.Invalid, f.Path, errors.New("nothing was changed"))}
		}
	}
}

// checkValues prints the mistakes in the text of a file of values, and reports whether it has none.
func (a *app) checkValues(f *encrypted.File) bool {
	sink := manifestentry.NewSink(f.Path)
	if parsed, ok := outside.Parse(outside.File{Path: f.Path, Bytes: f.Text}, sink); ok {
		for _, n := range parsed.Pairs() {
			outside.ReadData(parsed.File, n, sink)
		}
	}
	for _, p := range sink.Problems() {
		if !a.canAsk { // the message may quote a value, and a log would keep it
			p.Advice = model.Advice{Message: "not a valid map of values", Suggestion: "write NAME: VALUE, with the value in single quotes"}
		}
		a.err.PrintText(render.ProblemLine(p))
	}
	return sink.Count() == 0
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
		files, others, err := []string{path}, []string(nil), error(nil)
		if info, _ := os.Stat(path); info != nil && info.IsDir() {
			files, others, err = encrypted.List(path)
		}
		for _, file := range others {
			a.err.Warn(file + " is left as it is: it has no list of recipients")
		}
		if err != nil {
			endings = append(endings, a.refuseSecret(ctx, exit.Unreadable, path, err))
		}
		for _, file := range files {
			if f, err := keys.Open(file, false); err != nil {
				endings = append(endings, a.refuseSecret(ctx, exit.Unreadable, file, err))
			} else {
				endings = append(endings, a.saveSecret(ctx, keys, f))
			}
			if ctx.Err() != nil {
				return endings
			}
		}
	}
	return endings
}

// saveSecret saves a file, and says for which keys.
func (a *app) saveSecret(ctx context.Context, keys *encrypted.Keys, f *encrypted.File) exit.Ending {
	fits, err := keys.Save(f)
	if err != nil {
		return a.refuseSecret(ctx, exit.Unwritten, f.Path, err)
	}
	a.say(fmt.Sprintf("%s: encrypted for %s in %s", f.Path, model.CountNoun(f.To.Count(), "key"), f.To.Path))
	if !fits {
		a.err.Warn("your key is not in " + f.To.Path + ", so you cannot open " + f.Path + " again")
	}
	return exit.Ending{Cause: context.Cause(ctx)}
}

// refuseSecret prints why a file was not changed.
func (a *app) refuseSecret(ctx context.Context, code int, path string, err error) exit.Ending {
	refused := exit.Refuse(code, "%s: %s", path, model.AdviceOf(err))
	a.err.PrintError(refused.Error())
	return exit.Ending{Refused: refused, Cause: context.Cause(ctx)}
}
