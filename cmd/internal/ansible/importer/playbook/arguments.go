package playbook

import (
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/model"
)

// commandModules take a free-form command, mixed with key=value commandOptions.
var (
	commandModules = []string{"command", "shell", "raw", "script"}
	commandOptions = []string{"creates", "removes", "chdir", "executable", "warn", "stdin", "stdin_add_newline", "strip_empty_ends"}
)

type span struct{ from, to int }

// splitWords splits a task's argument string at whitespace outside quotes and Jinja tags.
func splitWords(text string) (words []span) {
	for at := 0; at < len(text); at++ {
		if end := findEndOfWord(text, at); end > at {
			words, at = append(words, span{at, end}), end
		}
	}
	return words
}

func findEndOfWord(text string, at int) int {
	depth, quote := 0, byte(0)
	for ; at < len(text); at++ {
		switch pair := text[at:min(at+2, len(text))]; {
		case slices.Contains([]string{"{{", "{%"}, pair):
			depth, at = depth+1, at+1
		case depth > 0 && slices.Contains([]string{"}}", "%}"}, pair):
			depth, at = depth-1, at+1
		case depth > 0:
		case text[at] == '\\' && pair != "\\\n":
			at++
		case text[at] == quote:
			quote = 0
		case quote != 0:
		case strings.IndexByte(`"'`, text[at]) >= 0:
			quote = text[at]
		case strings.IndexByte(" \t\n", text[at]) >= 0:
			return at
		}
	}
	return len(text)
}

var (
	assignment = model.Pattern(`^([\w-]+)=`)
	escape     = model.Pattern(`\\(?:U[0-9a-fA-F]{8}|u[0-9a-fA-F]{4}|x[0-9a-fA-F]{2}|[\\'"abfnrtv])`)
)

// parseArguments splits a task's argument string into key=value pairs and the remaining free-form text.
func parseArguments(module, text string) (pairs []Pair, free string) {
	at := 0
	for _, w := range splitWords(text) {
		m := assignment().FindStringSubmatch(text[w.from:w.to])
		if m == nil || slices.Contains(commandModules, module) && !slices.Contains(commandOptions, m[1]) {
			continue
		}
		value := escape().ReplaceAllStringFunc(text[w.from+len(m[0]):w.to], unescape)
		if last := len(value) - 1; last > 0 && value[0] == value[last] && (value[0] == '"' || value[0] == '\'') {
			value = value[1:last]
		}
		pairs = append(pairs, Pair{m[1], &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Style: yaml.DoubleQuotedStyle, Value: value}})
		free, at = free+strings.TrimRight(text[at:w.from], " "), w.to
	}
	return pairs, strings.TrimSpace(free + text[at:])
}

func unescape(sequence string) string {
	if text, err := strconv.Unquote(`"` + sequence + `"`); err == nil {
		return text
	}
	return sequence[1:] // \' is not valid in a Go string
}
