package shell

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
)

// Rule says which failures count in a text. With the zero value, only the status of the last command counts.
type Rule struct {
	ChecksPipes bool  // a pipe fails if any of its commands fails
	Stops       bool  // the text stops at its first untested failure
	Returns     []int // the exit codes that mean success; nil means 0

	// Written is the text without the backslashes of its inserted values, which echo prints as they are. It is "" if they have none.
	Written string
}

// usesErrexit reports whether the shell gets -e. If a code other than 0 means success, a text that stopped halfway could succeed.
func (r Rule) usesErrexit() bool {
	return r.Stops && !slices.ContainsFunc(r.Returns, func(code int) bool { return code != 0 })
}

// System describes the shells of a machine.
type System struct {
	Sh, Bash     string // the paths; Bash is "" if bash is missing
	IsDash       bool   // Sh is dash
	ReadsEscapes bool   // the echo of Sh reads escapes such as \n
}

var findSh = sync.OnceValue(func() System {
	const sh = "/bin/sh"
	target, _ := filepath.EvalSymlinks(sh) // if /bin/sh is missing, starting it reports that
	isDash := filepath.Base(target) == "dash"
	return System{Sh: sh, IsDash: isDash, ReadsEscapes: isDash || runtime.GOOS == "darwin"}
})

// FindSystem returns the shells of this machine. It looks for bash in each call, because an earlier resource may install it.
func FindSystem() System {
	const bash = "/bin/bash"
	s := findSh()
	if _, err := os.Stat(bash); err == nil {
		s.Bash = bash
	}
	return s
}

// Launch has the shell and the text with which a process starts.
type Launch struct {
	Words []string // the shell and its options, without -c
	Text  string   // the written text with insertions, none of which moves a line
	// IsSingle is set if the text is one command without a #! line, on which neither an option nor an insertion has an effect.
	IsSingle bool
}

var (
	errNoPipefail = errors.New("/bin/bash is missing, and dash cannot check a pipe: install bash, or set shell: [/bin/sh, -ec]")
	errNoBash     = errors.New("/bin/bash is missing, and dash cannot read the text: install bash")
	errShebang    = errors.New("the #! line selects dash, which cannot read the text: delete that line")
)

// Prepare chooses the shell of a text, and inserts what the rule needs. The error says why the text cannot work on this machine.
func (s System) Prepare(text string, rule Rule) (Launch, error) {
	file, shebang := parseText(text), ParseShebang(text)
	if shebang == nil && findReserved(text, file) != nil {
		// The loader refuses such a text, so it is a stored undo command or check; see package migrate. It works only in sh.
		s.Bash, rule.ChecksPipes = "", false
	}
	found := analyze(text, file, rule)
	words, isBash := s.chooseShell(shebang, found.needsPipefail())
	if err := s.checkDash(text, found, isBash); err != nil {
		return Launch{}, err
	}
	insertions, usesPipefail := found.listInsertions(isBash)
	if shebang == nil && isBash && s.ReadsEscapes {
		insertions = append(insertions, listEchoOptions(text, file, rule.Written)...)
	}
	script, isPlaced := insert(text, file, insertions)
	words = append(words, listOptions(text, rule, usesPipefail || !isPlaced && found.checksPipes())...)
	hasEffect := shebang != nil || script != text || found.checksPipes()
	return Launch{Words: words, Text: script, IsSingle: !hasEffect && file != nil && !runsSeveral(file)}, nil
}

// listOptions returns the options that follow the shell. A #! line with -e or +e keeps its choice.
func listOptions(text string, rule Rule, usesPipefail bool) (options []string) {
	if rule.usesErrexit() && readShebangSettings(text).errexit == unset {
		options = append(options, "-e")
	}
	if usesPipefail {
		options = append(options, "-o", "pipefail")
	}
	return options
}

// chooseShell returns the shell for a text with this #! line, and whether that shell is bash. bash replaces the sh of a #! line
// only for a pipe, and then behaves like that sh as far as options can.
func (s System) chooseShell(shebang []string, needsPipefail bool) (words []string, isBash bool) {
	bash := []string{s.Bash, "--norc", "-p"} // read no start-up file, also under ssh or with $BASH_ENV
	switch {
	case shebang == nil && s.Bash == "":
		return []string{s.Sh}, false
	case shebang == nil:
		return bash, true
	}
	at, name := FindInterpreter(shebang)
	if name != "sh" || s.Bash == "" || !needsPipefail {
		return shebang, name == "bash"
	}
	if s.IsDash { // with posix, echo would print its -n
		bash = append(bash, "+B", "-O", "inherit_errexit")
	} else {
		bash = append(bash, "-o", "posix")
	}
	if s.ReadsEscapes {
		bash = append(bash, "-O", "xpg_echo")
	}
	return slices.Concat(shebang[:at], bash, shebang[at+1:]), true
}

// checkDash returns why a text cannot run if its shell is dash. dash itself would report that only after the earlier lines have run.
func (s System) checkDash(text string, found *analysis, isBash bool) error {
	switch {
	case isBash || !s.IsDash:
		return nil
	case found.needsPipefail():
		return errNoPipefail
	case !needsBash(text):
		return nil
	case s.Bash != "":
		return errShebang
	}
	return errNoBash
}
