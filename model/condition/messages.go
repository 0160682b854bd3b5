package condition

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// checkText refuses common mistakes for which the error of the library would not
// help.
func checkText(text string) *Error {
	at := func(mark, message, suggestion string) *Error {
		line, column := placeOf(text, utf8.RuneCountInString(text[:max(0, strings.Index(text, mark))]))
		return &Error{Line: line, Column: column, Advice: model.Advice{Message: message, Suggestion: suggestion}}
	}
	switch {
	case strings.TrimSpace(text) == "":
		return at("", "the condition is empty", "leave out a condition that is always true")
	case len(text) > maxText:
		return at("", fmt.Sprintf("the condition has more than %d bytes", maxText), "compute the value outside and set a variable")
	case strings.Contains(text, "${"):
		return at("${", "a condition names values without ${}", `write var.NAME == "x"`)
	case strings.Contains(text, "{{"):
		return at("{{", "a condition names values without {{}}", `write var.NAME == "x"`)
	}
	return nil
}

// rewordings are the messages of the library with our messages for them. $1 and $2
// are parts of the library's message; they are names of types when types is set.
var rewordings = sync.OnceValue(func() []rewording {
	return []rewording{
		{`^unexpected token EOF$`, `the condition ends too early`, "", false},
		{`^unexpected token Operator\("=~"\)$`, `"=~" does not compare`, "write matches", false},
		{`^unexpected token Operator\("="\)$`, `"=" does not compare`, "write ==", false},
		{`^unexpected token \w+\((".*")\)$`, `unexpected $1`, "put and, or, or an operator between two values; use onlyif for a command that decides", false},
		{`^unknown name (\w+)$`, `unknown function "$1" in a condition`, "", false},
		{`^invalid char escape$`, "a backslash in quotes begins no known escape", "double it, or put the text in backquotes", false},
		{`^literal not terminated$`, "a quote is not closed", "", false},
		{`^unrecognized character: .*'(.*)'$`, `"$1" is not allowed in a condition`, "quote texts", false},
		{`^expected bool, but got (.*)$`, `want true or false, got $1`, `compare it: var.NAME == "x"`, true},
		{`^invalid operation: bool\((.*)\)$`, `want true or false, got $1`, `compare it: var.NAME == "x"`, true},
		{`^invalid operation: (\S+) \(mismatched type (.*)\)$`, `"$1" wants true or false, not $2`, `compare it: var.NAME == "x"`, true},
		{`^invalid operation: (\S+) \(mismatched types (?:condition\.Version and (.*)|(.*) and condition\.Version)\)$`,
			`"$1" does not go with a version and $2$3`, `write version("1.9") for a version`, true},
		{`^("[^"]*" is not a version)$`, "$1", `a version begins with a number, as in "1.9"`, false},
		{`^invalid operation: in \(mismatched types string and string\)$`, `"in" wants a list, not a text`, `write in ["a", "b"] for one of several texts, or contains for a part of a text`, false},
		{`^invalid operation: (and|or|&&|\|\|) \(mismatched types (?:bool and string|string and bool)\)$`, `"$1" joins comparisons, and a text is none`, `write in ["a", "b"] to compare with several texts`, false},
		{`^invalid operation: (\S+) \(mismatched types (.*) and (.*)\)$`, `"$1" does not go with $2 and $3`, "int(…) turns a text into a number, string(…) a number into a text", true},
		{`^invalid operation: int\((\d+\.[\d.]+)\)$`, `"$1" is not an integer`, "write version(…) or float(…)", false},
		{`^invalid operation: (int|float)\((.*)\)$`, `"$2" is not a number`, "", false},
		{`^invalid operation: (\S+) (<|>|<=|>=|\+|-|\*|/|%|==|!=) (\S+)$`, `"$2" does not go with $1 and $3`, "int(…) or float(…) turns a text into a number, string(…) a number into a text", true},
		{`^type (.*) has no field (.*)$`, `$1 has no key "$2"`, "", true},
		{`^builtin (\w+) takes only array \(got (.*)\)$`, `$1 wants a list, not $2`, "", true},
		{`^cannot use (.*) as argument \(type (.*)\) to call (\w+) $`, `$3 wants $2, not $1`, "", true},
		{`^invalid argument for (\w+) \(type (.*)\)$`, `$1 does not go with $2`, "", true},
		{`^predicate should return boolean \(got (.*)\)$`, `want true or false for each item, got $1`, "", true},
		{`^interface conversion: interface \{\} is nil, not bool$`, `want true or false, got nothing`, "write ?? false after a key that an item may lack", false},
		{`^interface conversion: interface \{\} is (.*), not bool$`, `want true or false, got $1`, `compare it: var.NAME == "x"`, true},
		{`^non-bool expression \(type (.*)\) used as condition$`, `want true or false before ?, got $1`, `compare it: var.NAME != ""`, true},
		{`^index out of range: (\S+) .*$`, `the list has no item $1`, "items count from 0", false},
		{`^error parsing regexp: (.*)$`, `invalid regular expression: $1`, "", false},
		{`^runtime error: integer divide by zero$`, `the result is not a number`, "do not divide by zero", false},
		{`^cannot fetch (.*) from (?:string|int|float64|bool|\[\].*)$`, `cannot read "$1" of a value that is not a map`, "", false},
		{`^cannot fetch (.*) from .*$`, `cannot read "$1" of an empty value`, "write ?. in front of it if the value may be missing", false},
	}
})

// bareFilter matches a filter as Jinja has it.
var bareFilter = model.Pattern(`[^|]\|\s*((?:jinja\.)?[A-Za-z]\w*)\s*(?:$|[|)])`)

// jinjaFilters maps filters of Jinja to the functions that do their work.
var jinjaFilters = map[string]string{
	"b64encode": "toBase64", "b64decode": "fromBase64", "to_json": "toJSON", "from_json": "fromJSON",
	"regex_replace": "regexReplace", "regex_search": "regexFind", "regex_escape": "regexEscape", "hash": "sha256",
}

// rewording replaces one message of the library.
type rewording struct {
	pattern, message, suggestion string
	types                        bool
}

// rewordError turns an error of the library into an *Error with a plain message.
func rewordError(text string, err error) *Error {
	line, column, message := locateError(text, err)
	message, _, _ = strings.Cut(message, "\n")
	if strings.Contains(text, "=~") { // the library stops at its first character
		message = strings.Replace(message, `("=")`, `("=~")`, 1)
	}
	if m := bareFilter().FindStringSubmatch(text); m != nil && strings.HasPrefix(message, "unexpected token") {
		return &Error{Line: line, Column: column, Advice: model.Advice{Message: "a function after | needs parentheses", Suggestion: "write | " + cmp.Or(jinjaFilters[m[1]], m[1]) + "()"}}
	}
	for _, p := range rewordings() {
		m := regexp.MustCompile(p.pattern).FindStringSubmatch(message)
		if m == nil {
			continue
		}
		message = p.message
		for i, part := range m[1:] {
			if p.types {
				part = describeType(part)
			}
			message = strings.ReplaceAll(message, fmt.Sprintf("$%d", i+1), part)
		}
		return &Error{Line: line, Column: column, Advice: model.Advice{Message: message, Suggestion: p.suggestion}}
	}
	return &Error{Line: line, Column: column, Advice: model.Advice{Message: "invalid condition: " + message}}
}

// describeType describes a Go type in words. It returns other words unchanged.
func describeType(typ string) string {
	switch {
	case typ == "condition.Version":
		return "a version"
	case typ == "string":
		return "a text"
	case typ == "int":
		return "an integer"
	case typ == "bool":
		return "true or false"
	case strings.HasPrefix(typ, "float"):
		return "a number"
	case strings.HasPrefix(typ, "[]"), typ == "array":
		return "a list"
	case strings.HasPrefix(typ, "map["):
		return "a map"
	case typ == "unknown", typ == "nil", typ == "interface {}", typ == "<nil>":
		return "nothing"
	}
	return typ
}
