package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// markdown collects a page.
type markdown struct{ strings.Builder }

// add appends a block that is Markdown already.
func (m *markdown) add(format string, args ...any) { fmt.Fprintf(m, format+"\n\n", args...) }

// addText appends plain paragraphs. An indented paragraph becomes a code block.
func (m *markdown) addText(text string) {
	for paragraph := range strings.SplitSeq(strings.Trim(text, "\n"), "\n\n") {
		switch {
		case strings.HasPrefix(paragraph, "  "):
			margin := paragraph[:len(paragraph)-len(strings.TrimLeft(paragraph, " "))]
			m.add("<!-- not run: it is an example from the help -->\n```\n%s\n```", strings.ReplaceAll("\n"+paragraph, "\n"+margin, "\n")[1:])
		case paragraph != "":
			m.add("%s", markCode(paragraph))
		}
	}
}

var (
	// plainWord matches a word. It includes the spaces inside backquotes, double quotes, braces and brackets.
	plainWord = regexp.MustCompile("(?:`[^`]*`" + `|"[^"]*"|\{(?:[^{}]|\{[^{}]*\})*\}|\[[^\[\]]*\]|\S)+`)
	// codeSign matches what shows that a word is code, or what Markdown would take for markup.
	codeSign = regexp.MustCompile(`[_*$<\\[{~|#=]|^--[a-z]`)
	// quotedCommand matches a settle command in the double quotes of plain text.
	quotedCommand = regexp.MustCompile(`^"((?:sudo )?settle[ -][^"]*)"$`)
)

// markCode turns plain text into one line of Markdown, with code spans for the words that are code.
func markCode(text string) string {
	const beforePattern = "The value must match "
	text, pattern, hasPattern := strings.Cut(strings.Join(strings.Fields(text), " "), beforePattern)
	text = plainWord.ReplaceAllStringFunc(text, markWord)
	if hasPattern {
		return text + beforePattern + "`" + pattern + "`"
	}
	return text
}

// markWord makes a code span of a word with a codeSign, or of a quotedCommand without its quotes. The punctuation of the
// sentence stays outside.
func markWord(word string) string {
	code := strings.TrimRight(word, ".,;:")
	if strings.Count(code, ")") > strings.Count(code, "(") {
		code = strings.TrimRight(strings.TrimSuffix(code, ")"), ".,;:")
	}
	if strings.Count(code, "(") > strings.Count(code, ")") {
		code = strings.TrimPrefix(code, "(")
	}
	if command := quotedCommand.FindStringSubmatch(code); command != nil {
		return strings.Replace(word, code, "`"+command[1]+"`", 1)
	}
	if strings.Contains(code, "`") || !codeSign.MatchString(code) {
		return word
	}
	return strings.Replace(word, code, "`"+code+"`", 1)
}

func TestPlainTextBecomesMarkdown(t *testing.T) {
	for text, want := range map[string]string{
		"set on_refresh,\nor (with --force).":       "set `on_refresh`, or (with `--force`).",
		`write [bash, -c], or "# BEGIN x".`:         "write `[bash, -c]`, or `\"# BEGIN x\"`.",
		`(${join(var.a, " ")} and $(date))`:         "(`${join(var.a, \" \")}` and `$(date)`)",
		"The value must match ^(a|b)( port .+)$":    "The value must match `^(a|b)( port .+)$`",
		`run "settle check", or "sudo settle-app".`: "run `settle check`, or `sudo settle-app`.",
		"The value must match .":                    "The value must match `.`",
		"a `code span` and \"two words\"":           "a `code span` and \"two words\"",
	} {
		if got := markCode(text); got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}

// toSentence gives a meaning a capital and a full stop.
func toSentence(meaning string) string {
	marked := markCode(strings.TrimSuffix(meaning, "."))
	return strings.ToUpper(marked[:1]) + marked[1:] + "."
}
