package parse

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// A file under the key `dotenv` has the lines of a variable file, and may also use variables. just, Task and the shell
// differ in details. Where they would silently drop a part of a value, as in pa$word, this parser reports an error.

// maxEnvironValue is the size in bytes above which Linux starts no program with the variable.
const maxEnvironValue = 128 << 10

var (
	environName = model.Pattern(`\A([ \t]*(?:export[ \t]+)?)([A-Za-z_][\w.-]*)[ \t]*=[ \t]*`)
	// environToken matches an escape, $NAME, ${NAME}, ${NAME:-DEFAULT}, and the start of any other expansion of a shell.
	environToken = model.Pattern(`(?s)\\.|\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(:-[^}$]*)?\}|[0-9{(])`)
)

// DotenvVariable is one assignment in a file under the key `dotenv`.
type DotenvVariable struct {
	Pos         model.Pos
	Name, Value string
}

// Dotenv parses a file under the key `dotenv`, and calls set for each assignment before it parses the next line. get returns
// the value for $NAME. It reports the first invalid line and returns false. No message quotes a value.
func Dotenv(path string, data []byte, get func(string) (string, bool), set func(DotenvVariable), sink *entry.Sink) bool {
	text, problem := newText(data)
	if problem != nil {
		problem.File = path
		sink.Refuse(*problem)
		return false
	}
	start := model.Pos{File: path, Line: 1, Column: 1}
	if !sink.Spend(start, budget.FileBytes, len(data)) {
		return false
	}
	f := &File{Path: path}
	syntax := dotenvSyntax{name: environName(), notAssignment: "this line is not NAME=VALUE"}
	syntax.readValue = func(text string, key, value *yaml.Node) (int, model.Advice) {
		length, advice := readEnvironValue(text, value, get)
		if advice.Message == "" && !sink.Budget.Spend(budget.TextBytes, len(value.Value)) {
			advice = model.AdviceOf(sink.Budget.Err())
		}
		if advice.Message == "" {
			set(DotenvVariable{Pos: f.Pos(key), Name: key.Value, Value: value.Value})
		}
		return length, advice
	}
	return f.readDotenv(strings.ReplaceAll(text.All, "\r", "\n"), syntax, sink) != nil
}

// readEnvironValue is like readDotenvValue, but expands variables.
func readEnvironValue(text string, n *yaml.Node, get func(string) (string, bool)) (length int, problem model.Advice) {
	m := dotenvValue().FindStringSubmatch(text)
	if m == nil {
		return 0, unclosedQuotes
	}
	inSingleQuotes, inDoubleQuotes, bare := m[1], m[2], m[3]
	if strings.HasPrefix(bare, "`") {
		return 0, model.Advice{Message: "the value begins with a backtick, and settle runs no command here", Suggestion: useSingleQuotes}
	}
	n.Value, problem = expandEnvironValue(inDoubleQuotes+bare, bare == "", get)
	n.Value += inSingleQuotes
	if len(n.Value) > maxEnvironValue {
		problem = model.Advice{Message: "the value is larger than 128 KiB", Suggestion: "put it into a file of its own"}
	}
	return len(m[0]), problem
}

const useSingleQuotes = "put the value in single quotes to keep it as it is"

// expandEnvironValue replaces the escapes and the variables in a value without single quotes.
func expandEnvironValue(text string, isQuoted bool, get func(string) (string, bool)) (expanded string, problem model.Advice) {
	if !strings.ContainsAny(text, `$\`) {
		return text, problem
	}
	size := 0
	expanded = environToken().ReplaceAllStringFunc(text, func(token string) (value string) {
		switch {
		case problem.Message != "" || size > maxEnvironValue: // the caller reports the size
		case token[0] == '\\':
			value, problem = unescapeEnviron(token, isQuoted)
		default:
			value, problem = expandEnvironVariable(token, get)
		}
		size += len(value)
		return value
	})
	return expanded, problem
}

// unescapeEnviron returns the text for a backslash and the character after it. Without quotes, only \$ is an escape, so
// that a Windows path stays whole.
func unescapeEnviron(token string, isQuoted bool) (string, model.Advice) {
	switch escaped := token[1:]; {
	case escaped == "$":
		return escaped, model.Advice{}
	case !isQuoted:
		return token, model.Advice{}
	case escaped == "n":
		return "\n", model.Advice{}
	case escaped == "r":
		return "\r", model.Advice{}
	case strings.Contains("\"'`\\ ", escaped):
		return escaped, model.Advice{}
	}
	return "", model.Advice{Message: "the value has an unknown escape", Suggestion: `write \\ for a backslash, or ` + useSingleQuotes}
}

// expandEnvironVariable returns the value for a match of environToken that begins with $. The message omits the name of an
// unset variable, because that may be the end of a password.
func expandEnvironVariable(token string, get func(string) (string, bool)) (string, model.Advice) {
	m := environToken().FindStringSubmatch(token)
	name := m[1] + m[2]
	if name == "" {
		return "", model.Advice{Message: "settle expands only $NAME, ${NAME} and ${NAME:-DEFAULT} here", Suggestion: useSingleQuotes}
	}
	value, isSet := get(name)
	if fallback, hasFallback := strings.CutPrefix(m[3], ":-"); hasFallback && value == "" {
		return fallback, model.Advice{}
	}
	if !isSet {
		return "", model.Advice{
			Message:    "the value uses a variable that is not set",
			Suggestion: "set it in an earlier line, write ${NAME:-} if it may be missing, or " + useSingleQuotes,
		}
	}
	return value, model.Advice{}
}
