// Package shelltext knows which arguments of common programs a shell or an interpreter
// reads as commands. A value must not stand in such an argument: it would become part of the
// command. The rules come from the manual pages of the programs.
package shelltext

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Reader returns the program that hands an argument of a command to a shell as text, ""
// if the argument stays data: i is the argument, and front the part of it before the value.
type Reader func(i int, front string) string

// NewReader returns the Reader of a command. In its words a NUL byte stands for an unknown
// part. They are searched for programs once, because a command may have very many values.
//
// Programs that start another program, such as sudo, env or find, need no rule for
// sh -c: every word before the argument is tried as a program.
func NewReader(words []string) Reader {
	var programs []int
	launcher := slices.IndexFunc(words, isLauncher)
	for k, word := range words[:max(0, len(words)-1)] {
		if (k == 0 || k == 1 && words[0] == "sudo") && slices.Contains(namers, path.Base(word)) {
			break
		}
		rule := findRule(path.Base(word))
		isLaunched := rule.isInterpreter && launcher >= 0 && launcher < k
		isStarted := k == 0 || isLaunched || slices.Contains(wrappers, path.Base(words[0]))
		if rule.joins && !isStarted {
			continue
		}
		if rule.isInterpreter && k > 0 && takesName().MatchString(words[k-1]) {
			continue
		}
		if rule.reads != nil || isUnknownShell(word) && strings.IndexAny(words[k+1], "-+") == 0 {
			programs = append(programs, k)
		}
		if len(programs) == maxPrograms {
			break
		}
	}
	return func(i int, front string) string {
		for _, k := range programs {
			if k >= i {
				break
			}
			program := path.Base(words[k])
			if isUnknownShell(words[k]) {
				program = unknownShell
			}
			if findRule(program).reads(words[k+1:i], front) {
				return program
			}
		}
		return ""
	}
}

// No command starts as many programs, or gives one as many options. More would only take
// long to look through.
const (
	maxPrograms = 100
	maxOptions  = 1000
)

// rule describes one program.
type rule struct {
	reads func(before []string, front string) bool // whether the next argument is text for a shell; before are the arguments before it
	way   string                                   // the suggestion, in which EXPR stands for the expression
	// joins is set when the program needs no option to hand words to a shell, or only a common
	// option such as -e. The names of such programs are also names of packages and services,
	// so they count only as the program of the command or behind a wrapper. An interpreter
	// also counts behind a word that isLauncher accepts.
	joins bool

	isInterpreter bool // the program runs the argument as code of its own language
}

const (
	asArgument  = `write the text without it and give it as an argument: sh -c 'echo "$1"' sh EXPR`
	asVariable  = `set environment: {NAME: "EXPR"} and write "$NAME" in a text in single quotes`
	onTheStream = "send it to the other host on standard input, and read it there"
)

var (
	shell   = rule{reads: readsText, way: asArgument}
	starter = rule{reads: followsCommandOption, way: asVariable}
	remote  = rule{reads: followsHost, way: onTheStream, joins: true}
)

var rules = map[string]rule{
	unknownShell: shell, "sh": shell, "ash": shell, "dash": shell, "bash": shell, "rbash": shell, "ksh": shell, "mksh": shell,
	"oksh": shell, "yash": shell, "zsh": shell, "fish": shell, "csh": shell, "tcsh": shell, "posh": shell,
	"su": starter, "script": starter, "runuser": {reads: readsForUser, way: asVariable}, "flock": {reads: readsUnderLock, way: asVariable},
	"ssh": remote, "slogin": remote, "rsh": remote, "autossh": remote, "dbclient": remote,
	"sg":       {reads: func(before []string, _ string) bool { return len(before) > 0 }, way: asVariable, joins: true},
	"env":      {reads: followsSplitOption, way: "write the command without env -S", joins: true},
	"watch":    {reads: readsWatched, way: asVariable, joins: true},
	"parallel": {reads: readsParallel, way: asVariable, joins: true},
}

// wrappers are programs that start the program behind them.
var wrappers = []string{
	"sudo", "doas", "env", "nice", "ionice", "nohup", "setsid", "timeout", "stdbuf", "time", "command", "exec", "builtin",
	"sshpass", "flock", "xargs", "chronic", "systemd-run", "systemd-cat", "unbuffer", "runuser", "su", "chroot", "unshare", "nsenter",
}

// namers are programs that take the names of shells and of ssh as data, and start neither.
var namers = []string{"useradd", "usermod", "adduser", "apt", "apt-get", "dnf", "yum", "apk", "ufw", "systemctl"}

// IsText reports whether a shell with these options reads the next word as its text.
func IsText(options []string) bool { return readsText(options, "") }

// readsText implements IsText. front begins with an option if the text is part of it.
func readsText(options []string, front string) bool {
	if len(options) == 0 {
		return strings.HasPrefix(front, "--command=")
	}
	o := splitOptions(options)
	return o.text && !o.pending && len(o.rest) == 0
}

// shellOptions are the options of a shell and the words behind them.
type shellOptions struct {
	text    bool // -c: the next word is the text
	input   bool // -s: the text comes from standard input
	pending bool // the last option lacks its argument
	rest    []string
}

func splitOptions(words []string) (o shellOptions) {
	for i, word := range words[:min(len(words), maxOptions)] {
		switch {
		case o.pending:
			o.pending = false
		case !strings.HasPrefix(word, "-") && !strings.HasPrefix(word, "+"):
			o.rest = words[i:]
			return o
		case word == "--command":
			o.text = true
		case strings.HasPrefix(word, "--"):
			o.pending = slices.Contains([]string{"--rcfile", "--init-file", "--emulate"}, word)
		default:
			o.text = o.text || word[0] == '-' && strings.Contains(word, "c")
			o.input = o.input || word[0] == '-' && strings.Contains(word, "s")
			o.pending = strings.HasSuffix(word, "o") || strings.HasSuffix(word, "O")
		}
	}
	return o
}

// commandOption matches an option whose argument is a command: as the next word, or
// behind it in the same word. Long options may be abbreviated.
var (
	commandOption  = pattern(`^(-[A-Za-z]*c|--co(m|mm|mma|mman|mmand)|--session-c[a-z]*)$`)
	commandInside  = pattern(`^(-[A-Za-z]*c|--co(m|mm|mma|mman|mmand)=|--session-c[a-z]*=)`)
	splitOption    = pattern(`^(-[iv]*S|--split-string)`)
	remoteCommands = pattern(`^(-[A-Za-z]*o *)?["']?(ProxyCommand|LocalCommand|RemoteCommand|KnownHostsCommand)[ =]`)
)

// followsCommandOption is the rule of su and script.
func followsCommandOption(before []string, front string) bool {
	return commandInside().MatchString(front) || len(before) > 0 && commandOption().MatchString(before[len(before)-1])
}

// readsForUser is the rule of runuser. Behind -u USER -- stands a program with options of its own.
func readsForUser(before []string, front string) bool {
	hasProgram := len(before) > 3 && before[0] == "-u" && before[2] == "--"
	return !hasProgram && followsCommandOption(before, front)
}

// readsUnderLock is the rule of flock. Behind the file and a program, -c belongs to that program.
func readsUnderLock(before []string, front string) bool {
	operands := 0
	for _, word := range before[:min(len(before), maxOptions)] {
		if strings.IndexAny(word, "-.0123456789\x00") != 0 { // no option, nor the number that one takes
			operands++
		}
	}
	return operands < 2 && followsCommandOption(before, front)
}

// followsSplitOption is the rule of env. With -S it splits a text into words, which may
// start a shell.
func followsSplitOption(before []string, front string) bool {
	if len(before) > 0 {
		front = before[0]
	}
	return splitOption().MatchString(front)
}

// sshOptions are the options of ssh that take an argument (OpenSSH 9).
const sshOptions = "BbcDEeFIiJLlmOoPpQRSWw"

// followsHost is the rule of ssh: the remote shell reads every word behind the host.
func followsHost(before []string, front string) bool {
	if remoteCommands().MatchString(front) {
		return true
	}
	argument := false
	for _, word := range before[:min(len(before), maxOptions)] {
		switch {
		case argument:
			argument = false
		case strings.HasPrefix(word, "-") && len(word) > 1:
			at := strings.IndexAny(word[1:], sshOptions)
			argument = at >= 0 && at == len(word)-2
		default:
			return true
		}
	}
	return false
}

// readsWatched is the rule of watch, which hands its words to sh unless -x is set.
func readsWatched(before []string, front string) bool {
	argument := false
	for _, word := range before[:min(len(before), maxOptions)] {
		switch {
		case argument:
			argument = false
		case word == "-x", word == "--exec":
			return false
		case word == "-n", word == "--interval":
			argument = true
		case !strings.HasPrefix(word, "-"):
			return true
		}
	}
	return !argument && !strings.HasPrefix(front, "-")
}

// readsParallel is the rule of parallel: it quotes the words behind :::, but not its
// command.
func readsParallel(before []string, _ string) bool {
	return !slices.ContainsFunc(before[:min(len(before), maxOptions)], func(word string) bool { return strings.HasPrefix(word, ":::") })
}

// unknownShell names a program that is probably a shell.
const unknownShell = "a shell"

// isUnknownShell reports whether a word is a variable that probably names a shell.
func isUnknownShell(word string) bool {
	return word == "\x00" || word == "$SHELL" || word == "${SHELL}"
}

// Advise returns the message and the suggestion for a value that stands in a text for
// the shell of a program, as Reader names it. expr is the expression as written.
func Advise(program, expr string) (message, suggestion string) {
	way := strings.NewReplacer(`NAME: "EXPR"`, "NAME: "+strconv.Quote(expr), "EXPR", expr).Replace(findRule(program).way)
	return expr + " stands in a text that " + program + " reads as a command: its value cannot be kept as data there", way
}

// pattern is model.Pattern, which cannot be used here: model imports this package.
func pattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
