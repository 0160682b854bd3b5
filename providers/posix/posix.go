// Package posix splits a command line into words by the quoting rules of sh,
// and by nothing else of sh: no variable, glob or operator means anything. What
// a person would expect a shell to act on is refused or warned of here, since it
// would otherwise be an argument in silence.
//
// go-shellquote splits the line, and a scan of our own checks the quotes. The library drops them, so it cannot tell a
// quoted operator from a bare one.
package posix

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kballard/go-shellquote"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// isOperator reports whether a shell reads a word as an operator, alone or with the
// file of a redirection. This and the other tests of each word use no regular
// expression: a manifest may have ten million words.
func isOperator(bare string) bool {
	switch bare {
	case "|", "||", "|&", "&", "&&", ";", ";;":
		return true
	}
	rest := strings.TrimLeftFunc(bare, func(r rune) bool { return '0' <= r && r <= '9' })
	return strings.HasPrefix(bare, "&>") || strings.HasPrefix(rest, "<") || strings.HasPrefix(rest, ">")
}

// specialBytes are the bytes without which a line holds only plain words. Most
// lines have none, and a manifest may have very many lines.
const specialBytes = "|&;<>$`\\\"'\r\n*?[~=!"

// Argv splits a line into words and then inserts the values of its placeholders. A
// value stays within the word of its placeholder. One trailing newline is dropped.
func Argv(line string, placeholders []model.Placeholder) ([]string, error) {
	line = strings.TrimSuffix(line, "\n")
	if len(line) > model.MaxCommand { // splitting it would take seconds
		return nil, model.AdviseLongCommand()
	}
	if err := checkLine(line, placeholders); err != nil {
		return nil, err
	}
	argv, err := split(line)
	if err == nil && len(placeholders) > 0 {
		if err = refuseShellText(argv, placeholders); err == nil {
			argv = fillWords(argv, placeholders)
		}
	}
	if err == nil && (len(argv) == 0 || argv[0] == "") {
		err = model.NewAdvice("command is empty", "")
	}
	if err == nil && builtins[argv[0]] != "" {
		err = model.NewAdvice(argv[0]+" is part of the shell, and no program", builtins[argv[0]])
	}
	if err != nil {
		return nil, err
	}
	return argv, nil
}

const useShell = "use provider: shell"

// builtins are the commands that change the shell that reads them, with what to use instead.
// A program of such a name, which some systems have, changes nothing.
var builtins = map[string]string{
	"cd": "use cwd, or provider: shell", "export": "use environment, or provider: shell", "umask": "use umask, or provider: shell",
	".": useShell, "source": useShell, "alias": useShell, "eval": useShell, "exec": useShell, "set": useShell, "ulimit": useShell, "unset": useShell,
}

func split(line string) ([]string, error) {
	if !strings.ContainsAny(line, `'"\`) { // the library allocates a buffer for each line
		return strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == '\t' || r == '\n' }), nil
	}
	argv, err := shellquote.Split(line)
	switch {
	case errors.Is(err, shellquote.UnterminatedSingleQuoteError):
		return nil, model.NewAdvice("a single quote is not closed", `close it, or write \' for the character itself`)
	case errors.Is(err, shellquote.UnterminatedDoubleQuoteError):
		return nil, model.NewAdvice("a double quote is not closed", `close it, or write \" for the character itself`)
	case errors.Is(err, shellquote.UnterminatedEscapeError):
		return nil, model.NewAdvice(`a \ at the end escapes nothing`, `write \\ for the character itself`)
	case err != nil:
		return nil, model.NewAdvice(err.Error(), "")
	}
	return argv, nil
}

// refuseShellText returns an error for the first value in a word that a shell started
// by this command would read as its text, unless the value is plain.
func refuseShellText(argv []string, placeholders []model.Placeholder) error {
	reader := shelltext.NewReader(argv)
	for i, word := range argv {
		front, _, ok := strings.Cut(word, model.PlaceholderByte)
		if !ok {
			continue
		}
		inWord := placeholders[:min(strings.Count(word, model.PlaceholderByte), len(placeholders))]
		placeholders = placeholders[len(inWord):]
		if n := slices.IndexFunc(inWord, func(p model.Placeholder) bool { return !shelltext.IsPlain(p.Text) }); n >= 0 {
			if program := reader(i, front); program != "" {
				return model.NewAdvice(shelltext.Advise(program, inWord[n].Expr))
			}
		}
	}
	return nil
}

// fillWords inserts the values into the words. The words contain the placeholders
// in the order of the line; shellquote treats one like any other character.
func fillWords(argv []string, placeholders []model.Placeholder) []string {
	for i, word := range argv {
		n := min(strings.Count(word, model.PlaceholderByte), len(placeholders))
		argv[i] = model.Fill(word, placeholders[:n], func(h model.Placeholder) string { return h.Text })
		placeholders = placeholders[n:]
	}
	return argv
}

// checkLine returns an error for syntax that only a shell would interpret.
func checkLine(line string, placeholders []model.Placeholder) error {
	for _, h := range placeholders {
		if h.Raw {
			return model.NewAdvice(h.Expr+" is for the text of a shell, and no shell reads this command",
				"write "+strings.Replace(h.Expr, "${raw.", "${", 1)+": it is one word, or part of one, whatever it holds")
		}
	}
	if !strings.ContainsAny(line, specialBytes) {
		return nil
	}
	words, several := splitWords(line, placeholders)
	for w := range words {
		switch {
		case strings.Contains(w.open, "\r"): // intended in single quotes
			return model.NewAdvice("a carriage return in the command", "take it out: it is half of a Windows line end")
		case several || !strings.ContainsAny(w.bare, "|&;<>$`!"):
		case isOperator(w.bare) || w.isFirst && w.bare == "!":
			return model.NewAdvice(fmt.Sprintf("%q would be an argument: no shell reads this command", w.text), "use provider: shell, or quote it")
		case isGlued(w.bare):
			return model.NewAdvice(fmt.Sprintf("%q has an operator of a shell in it: no shell reads this command", w.text), "use provider: shell, or quote it")
		case strings.Contains(w.bare, "`") || strings.Contains(w.bare, "$("):
			return model.NewAdvice(fmt.Sprintf("%q would be an argument: no shell reads this command", w.text), "use provider: shell, or put it in single quotes")
		}
	}
	if several {
		return model.NewAdvice("several lines need a shell", `use provider: shell, or end every line but the last with \`)
	}
	return nil
}

// isGlued reports whether a word has an operator without blanks around it, as in "make;make
// install". None of them can be meant as data without quotes, but within a URL.
func isGlued(bare string) bool {
	if strings.TrimRight(bare, ";|&") != bare {
		return true
	}
	return !strings.Contains(bare, "://") && (strings.ContainsAny(bare, ";|") || strings.Contains(bare, "&&"))
}
