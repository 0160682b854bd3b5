// Package secretfiles implements `settle secret edit`, `set` and `rekey`, which change age-encrypted files. cmd/settle
// calls the methods of [Editor]. A "file of values" defines variables in YAML, JSON or dotenv format.
package secretfiles

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// Editor changes encrypted files, and prints the results and the errors.
type Editor struct {
	Keys   *encrypted.Keys
	In     io.Reader
	Err    *terminal.Console
	CanAsk bool              // a terminal is available for prompts
	Say    func(line string) // prints a result
	IsRaw  bool              // --raw: do not validate the content as variables
}

// Edit opens a decrypted file in the user's editor, offers to reopen it while it is invalid, and then saves it.
func (e *Editor) Edit(ctx context.Context, path string) exit.Ending {
	f, err := e.Keys.Open(path, true)
	if err != nil {
		return e.refuse(ctx, exit.Unreadable, path, err)
	}
	if hidden := strings.TrimSuffix(path, encrypted.Extension); f.Text == nil && vault.IsFile(hidden) {
		e.Err.Warn("settle reads this file in place of the vault " + hidden + ": put all of its values here, which ansible-vault view shows")
	}
	for before := f.Text; ; {
		if f.Text, err = encrypted.Edit(ctx, f.Path, f.Text); err != nil {
			return e.refuse(ctx, exit.Failed, f.Path, err)
		}
		switch {
		case bytes.Equal(f.Text, before) && f.IsStale:
			e.Say(f.Path + ": unchanged, but encrypted for other keys than those in " + f.To.Path)
			return e.save(ctx, f)
		case bytes.Equal(f.Text, before):
			e.Say(f.Path + ": unchanged")
			return exit.Ending{}
		case len(bytes.TrimSpace(f.Text)) == 0: // as in git commit, empty means abort; or the disk was full
			return e.refuse(ctx, exit.Invalid, f.Path, model.NewAdvice("the editor left no text, so nothing was changed", "write {} for a file without values"))
		case e.IsRaw || !isForValues(f, before) || e.checkValues(f):
			return e.save(ctx, f)
		case !e.askAgain(ctx):
			return e.refuse(ctx, exit.Invalid, f.Path, model.NewAdvice("nothing was changed", "--raw saves a file that holds no values"))
		}
	}
}

// Rekey re-encrypts files for their current recipients. Directories are searched recursively.
func (e *Editor) Rekey(ctx context.Context, paths []string) []exit.Ending {
	var endings []exit.Ending
	for _, path := range paths {
		files, others, err := []string{path}, []string(nil), error(nil)
		if info, _ := os.Stat(path); info != nil && info.IsDir() {
			files, others, err = encrypted.List(path)
		}
		for _, file := range others {
			e.Err.Warn(file + " is left as it is: it has no list of recipients")
		}
		if err != nil {
			endings = append(endings, e.refuse(ctx, exit.Unreadable, path, err))
		}
		for _, file := range files {
			if f, err := e.Keys.Open(file, false); err != nil {
				endings = append(endings, e.refuse(ctx, exit.Unreadable, file, err))
			} else {
				endings = append(endings, e.save(ctx, f))
			}
			if ctx.Err() != nil {
				return endings
			}
		}
	}
	return endings
}

// isForValues reports whether a file is meant to define variables. If its name has no inner extension, as in crontab.age,
// its previous content decides.
func isForValues(f *encrypted.File, before []byte) bool {
	extension := filepath.Ext(strings.TrimSuffix(f.Path, encrypted.Extension))
	if extension != "" {
		return slices.Contains([]string{".yaml", ".yml", ".json", ".env"}, extension)
	}
	return !bytes.HasPrefix(f.Text, []byte("-----BEGIN ")) && (len(before) == 0 || parseValues(f.Path, before).Count() == 0)
}

func parseValues(path string, text []byte) *entry.Sink {
	sink := entry.NewSink(path)
	if parsed, ok := outside.Parse(outside.File{Path: path, Bytes: text}, sink); ok {
		parsed.RefuseNullSecrets(sink)
	}
	return sink
}

// checkValues validates a file of variables, prints any errors, and reports whether it is valid.
func (e *Editor) checkValues(f *encrypted.File) bool {
	sink := parseValues(f.Path, f.Text)
	for _, p := range sink.Problems() {
		if !e.CanAsk { // the original message may quote a secret, which would end up in a log
			p.Advice = model.Advice{Message: "not a valid map of values", Suggestion: "write NAME: VALUE, with the value in single quotes"}
		}
		e.Err.PrintText(render.ProblemLine(p))
	}
	return sink.Count() == 0
}

// askAgain reports whether the user wants to return to the editor.
func (e *Editor) askAgain(ctx context.Context) bool {
	if !e.CanAsk {
		return false
	}
	e.Err.PrintMark("edit again? [Y/n] ")
	e.Err.Flush()
	again := make(chan bool, 1)
	go func() {
		answer, err := bufio.NewReader(e.In).ReadString('\n')
		again <- err == nil && !strings.HasPrefix(strings.ToLower(strings.TrimSpace(answer)), "n")
	}()
	select {
	case yes := <-again:
		return yes
	case <-ctx.Done():
		return false
	}
}

// save encrypts and writes f, and prints the number of recipients.
func (e *Editor) save(ctx context.Context, f *encrypted.File) exit.Ending {
	fits, err := e.Keys.Save(f)
	if err != nil {
		return e.refuse(ctx, exit.Unwritten, f.Path, err)
	}
	e.Say(fmt.Sprintf("%s: encrypted for %s in %s", f.Path, model.CountNoun(f.To.Count(), "key"), f.To.Path))
	if !fits {
		e.Err.Warn("your key is not in " + f.To.Path + ", so you cannot open " + f.Path + " again")
	}
	return exit.Ending{Cause: context.Cause(ctx)}
}

// refuse prints why a file was not changed.
func (e *Editor) refuse(ctx context.Context, code int, path string, err error) exit.Ending {
	refused := exit.Refuse(code, "%s: %s", path, model.AdviceOf(err))
	e.Err.PrintError(refused.Error())
	return exit.Ending{Refused: refused, Cause: context.Cause(ctx)}
}
