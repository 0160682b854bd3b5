package exec

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/exec/internal/scripts"
)

// textOptions has the option after which an interpreter other than a shell takes its program as an argument.
var textOptions = map[string]string{"python": "-c", "node": "-e", "perl": "-e", "ruby": "-e"}

// noteShebangs adds a note for each shell text whose first line is a #! line with another interpreter, or further options,
// than the shell that runs it. just follows that line, but a shell takes it for a comment.
func (c *command) noteShebangs(b *model.Body) {
	if !c.shell {
		return
	}
	for _, property := range []string{"command", "onlyif", "unless", "undo"} {
		for _, v := range b.Each(property) {
			if message, suggestion := c.describeShebang(parseShebang(v.Text), b.Texts("shell")); message != "" {
				b.WarnAt(v.Pos, property, message, suggestion+", or delete that line")
				b.Warnings[len(b.Warnings)-1].Note = true
			}
		}
	}
}

// describeShebang returns the note on the words of a #! line, given the words of the property `shell`. The message is "" if the
// text runs as the line says.
func (c *command) describeShebang(shebang, shell []string) (message, suggestion string) {
	if shebang == nil {
		return "", ""
	}
	if isRunBy(shebang, shell) {
		missing := findMissingOptions(shell, shebang)
		switch {
		case missing == "":
			return "", ""
		case c.sensitive: // the options are part of the command
			suggestion = "add them to shell"
		case len(shell) == 0:
			suggestion = suggestShell(shebang)
		default:
			suggestion = "add " + spellOptions(missing, shebang) + " to shell"
		}
		return "the options of the #! line have no effect", suggestion
	}
	runner, interpreter := "/bin/sh", findInterpreter(shebang)
	if len(shell) > 0 {
		runner = "the program under shell"
	}
	if c.sensitive { // the rest of the line is part of the command
		shebang = []string{interpreter}
	}
	return fmt.Sprintf("the #! line has no effect: %s runs the text, not %s", runner, interpreter), suggestShell(shebang)
}

// findMissingOptions returns the letters of the short options that a #! line has and shell lacks, in any order or grouping.
func findMissingOptions(shell, shebang []string) (missing string) {
	present := joinOptionLetters(shell)
	for _, letter := range joinOptionLetters(shebang) {
		if !strings.ContainsRune(present+missing, letter) {
			missing += string(letter)
		}
	}
	return missing
}

// spellOptions returns option letters as items of `shell`. The option -o comes last, with its argument from the #! line.
func spellOptions(letters string, shebang []string) string {
	at := slices.IndexFunc(shebang, func(word string) bool { return strings.HasPrefix(word, "-") && strings.HasSuffix(word, "o") })
	if !strings.Contains(letters, "o") || at < 0 || at == len(shebang)-1 {
		return "-" + letters
	}
	return "-" + strings.ReplaceAll(letters, "o", "") + "o, " + shebang[at+1]
}

func joinOptionLetters(words []string) (letters string) {
	for _, word := range words {
		if strings.HasPrefix(word, "-") && !strings.HasPrefix(word, "--") {
			letters += word[1:]
		}
	}
	return letters
}

// parseShebang returns the words of a text's #! line. It returns nil if the text has no such line, or if the line has a value.
func parseShebang(text string) []string {
	line, isShebang := strings.CutPrefix(strings.TrimSpace(text), "#!")
	if !isShebang {
		return nil
	}
	line, _, _ = strings.Cut(line, "\n")
	words := slices.DeleteFunc(strings.Fields(line), func(word string) bool { return word == "-S" }) // env -S only splits the line
	if len(words) == 0 || strings.Contains(line, model.PlaceholderByte) {
		return nil
	}
	return words
}

// findInterpreter returns the name of the program that the words of a #! line start.
func findInterpreter(words []string) string {
	if path.Base(words[0]) == "env" {
		isProgram := func(word string) bool { return !strings.HasPrefix(word, "-") && !strings.Contains(word, "=") }
		if at := slices.IndexFunc(words[1:], isProgram); at >= 0 {
			return path.Base(words[at+1])
		}
	}
	return path.Base(words[0])
}

// isRunBy reports whether the words of the property `shell` start the interpreter of a #! line, possibly through a wrapper. Every
// known shell counts as sh.
func isRunBy(shebang, shell []string) bool {
	named := scripts.NameProgram(findInterpreter(shebang))
	if len(shell) == 0 {
		return named == "sh"
	}
	return slices.ContainsFunc(shell, func(word string) bool {
		program := scripts.NameProgram(word)
		return program == named || named == "sh" && scripts.IsShell(program)
	})
}

// suggestShell returns how to run a text with the interpreter of a #! line.
func suggestShell(shebang []string) string {
	program := scripts.NameProgram(findInterpreter(shebang))
	option := textOptions[program]
	if scripts.IsShell(program) {
		option = "-c"
	}
	if option == "" {
		return "move the text into a script file"
	}
	return "set shell: [" + strings.Join(shebang, ", ") + ", " + option + "]"
}
