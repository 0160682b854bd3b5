package cmdline

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/alecthomas/kong"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/shelltext"
)

// CommandReplacements maps commands of other tools to settle's.
var CommandReplacements = map[string]string{
	"up": "apply", "converge": "apply", "deploy": "apply", "agent": "apply", "exec": "apply", "execute": "apply",
	"diff": "plan", "noop": "plan", "dry-run": "plan", "preview": "plan", "test": "plan",
	"lint": "validate", "syntax": "validate", "verify": "validate",
	"log": "history", "logs": "history", "runs": "history", "pending": "owed", "debts": "owed",
	"new": "init", "create": "init", "ls": "list", "doc": "explain", "docs": "explain", "describe": "explain",
	"clear": "forget", "reset": "forget", "disable": "pause", "enable": "resume", "unpause": "resume",
	"rollback": "undo",
}

// FlagReplacements maps flags of other tools to settle's flags and commands.
var FlagReplacements = map[string]string{
	"--check": "settle plan", "--noop": "settle plan", "--dry-run": "settle plan", "--dry": "settle plan", "--diff": "settle plan", "-n": "settle plan",
	"-y": "settle apply", "--yes": "settle apply", "--auto-approve": "settle apply", "--interactive": "--confirm", "--ask": "--confirm",
	"--syntax-check": "settle validate", "--lint": "settle validate",
	"--extra-vars": "--var", "-e": "--var", "--set": "--var", "--values": "--var-file", "--vars-file": "--var-file",
	"--file": "settle apply MANIFEST", "-f": "settle apply MANIFEST", "--manifest": "settle apply MANIFEST", "--taskfile": "settle apply MANIFEST",
	"--json": "--output json", "--format": "--output", "--debug": "--verbose", "--silent": "--quiet",
	"--jobs": "--parallel", "-j": "--parallel", "--forks": "--parallel", "--concurrency": "--parallel",
	"--limit": "--only", "--target": "--only", "--resource": "--only", "--exclude": "--skip-tags", "--skip": "--skip-tags",
}

// taskRunnerHints has the suggestions for flags of task runners. They apply only to the commands that have --refresh,
// because --force has another meaning elsewhere.
var taskRunnerHints = map[string]string{
	"--force": "to run a command although it is up to date, use --refresh NAME",
	"--watch": "settle does not watch files: let a file watcher start it",
}

const (
	listTasksHint = "settle task without a name lists the commands"
	planTaskHint  = "to see what would run, use --dry-run"
	taskFileHint  = "to name a manifest, use -f FILE"
)

// taskHints has the suggestions of settle task for flags of task runners and of settle apply.
var taskHints = map[string]string{
	"--list": listTasksHint, "-l": listTasksHint,
	"--dry": planTaskHint, "-n": planTaskHint, "--check": planTaskHint, "--noop": planTaskHint,
	"--manifest": taskFileHint, "--makefile": taskFileHint, "--justfile": taskFileHint, "--taskfile": taskFileHint,
	"--watch":  taskRunnerHints["--watch"],
	"--stream": "leave it out, because a task always streams its output",
}

// The messages of kong that are reworded. kong has no error types for them.
var (
	unknownMessage  = model.Pattern(`(?s)^(unknown flag|unexpected argument) (.*?)(, did you mean .*)?$`)
	missingMessage  = model.Pattern(`^--([a-z-]+): (missing value|expected \w+ value but got "EOL")`)
	integerMessage  = model.Pattern(`(?s)^--([a-z-]+): expected a valid 64 bit int but got (.*)$`)
	formatMessage   = model.Pattern(`^--output must be one of .* but got "(\w+)"$`)
	argumentMessage = model.Pattern(`^expected "<([a-z.]+)>`)
)

// Mistake is a mistake in a command line, with a suggestion where there is one.
type Mistake struct {
	model.Advice
	UnknownCommand string // the first word, if it is no command of settle

	cause error
}

// Error returns the message and the suggestion.
func (m *Mistake) Error() string { return m.Advice.String() }

// Unwrap returns the error of kong.
func (m *Mistake) Unwrap() error { return m.cause }

// Explain returns an error of kong as a Mistake, without the credentials of URLs,
// and any other error as it is. extensions are those of manifests, such as .yaml.
// fileFormats are the formats that --report takes.
func Explain(err error, extensions, fileFormats []string) error {
	var wrong *kong.ParseError
	if !errors.As(err, &wrong) || wrong.Context == nil {
		return err
	}
	said := secret.HideCredentials(wrong.Error())
	node := cmp.Or(wrong.Context.Selected(), wrong.Context.Model.Node)
	var advice model.Advice
	var command string
	if m := unknownMessage().FindStringSubmatch(said); m != nil {
		near := strings.TrimPrefix(m[3], ", ")
		if len(m[2]) == len("-x") { // every short flag is near
			near = ""
		}
		advice = explainUnknownWord(node, m[1], m[2], near, extensions)
		if isUnknownCommand(node, m[1]) {
			command = m[2]
		}
	} else if m := missingMessage().FindStringSubmatch(said); m != nil {
		if flag := FindFlag(node, "--"+m[1]); flag != nil {
			advice.Message = fmt.Sprintf("--%s: %s is missing", m[1], flag.PlaceHolder)
		}
	} else if m := integerMessage().FindStringSubmatch(said); m != nil {
		advice.Message = fmt.Sprintf("--%s: want an integer, got %s", m[1], m[2])
	} else if m := argumentMessage().FindStringSubmatch(said); m != nil {
		advice = explainMissingArgument(node, m[1])
	} else if m := formatMessage().FindStringSubmatch(said); m != nil && slices.Contains(fileFormats, m[1]) && FindFlag(node, "--report") != nil {
		advice = model.Advice{Message: "--output: " + m[1] + " is written only to a file", Suggestion: "use --report " + m[1] + "=FILE"}
	}
	advice.Message = cmp.Or(advice.Message, said)
	return &Mistake{Advice: advice, UnknownCommand: command, cause: err}
}

// isUnknownCommand reports whether kong has refused a word in the place of settle's command. said is kong's message.
func isUnknownCommand(node *kong.Node, said string) bool {
	return said == "unexpected argument" && len(node.Children) > 0 && node.Type == kong.ApplicationNode
}

// replaceFlag returns what settle has for a flag of another tool. It returns "" if that is a flag which the command at
// node lacks.
func replaceFlag(node *kong.Node, word string) string {
	replacement := FlagReplacements[word]
	flag, _, _ := strings.Cut(replacement, " ")
	if node.Leaf() && strings.HasPrefix(flag, "--") && FindFlag(node, flag) == nil {
		return ""
	}
	return replacement
}

// explainUnknownWord suggests a replacement for a word that a command does not take, or
// passes on the suggestion of kong, near.
func explainUnknownWord(node *kong.Node, said, word, near string, extensions []string) model.Advice {
	isCommand := isUnknownCommand(node, said)
	if isCommand {
		said = "unknown command"
	}
	replacement := replaceFlag(node, word)
	switch {
	case isCommand && CommandReplacements[word] != "":
		replacement = "settle " + CommandReplacements[word]
	case isCommand && word == "":
		return model.Advice{Message: "the name of a command is empty", Suggestion: "check for a variable that is not set"}
	case isCommand && slices.Contains(extensions, filepath.Ext(word)):
		replacement = "settle apply " + shelltext.Quote(word)
	}
	message := said + " " + word
	if hint := taskHints[word]; hint != "" && node.Name == "task" {
		return model.Advice{Message: message, Suggestion: hint}
	}
	if hint := taskRunnerHints[word]; hint != "" && FindFlag(node, "--refresh") != nil {
		return model.Advice{Message: message, Suggestion: hint}
	}
	if replacement != "" {
		return model.Advice{Message: message, Suggestion: fmt.Sprintf("did you mean %q?", replacement)}
	}
	root := node
	for root.Parent != nil {
		root = root.Parent
	}
	var takers []string
	for _, leaf := range root.Leaves(true) {
		if FindFlag(leaf, word) != nil {
			takers = append(takers, leaf.Path())
		}
	}
	if len(takers) > 0 {
		near = "it is a flag of settle " + strings.Join(takers, ", ")
	}
	if near == "" && node.Name == "task" {
		near = "to pass it to the task, write -- before it"
	}
	return model.Advice{Message: message, Suggestion: near}
}

// explainMissingArgument names the missing argument and describes it.
func explainMissingArgument(node *kong.Node, name string) model.Advice {
	for _, arg := range node.Positional {
		if arg.Name == name {
			return model.Advice{Message: ArgumentName(arg) + " is missing. " + strings.TrimSuffix(arg.Help, ".")}
		}
	}
	return model.Advice{}
}

// CheckEncoding returns an error for the first argument that is not UTF-8. The
// parser would replace its bytes: settle would write another file than the one named.
func CheckEncoding(args []string) error {
	for _, arg := range args {
		if !utf8.ValidString(arg) {
			if name, _, hasValue := strings.Cut(arg, "="); hasValue {
				arg = name + "=***" // the value may be a secret
			}
			return fmt.Errorf("the argument %+q is not UTF-8: rename the file that it names, or set SETTLE_VAR_NAME to the value of a variable", arg)
		}
	}
	return nil
}
