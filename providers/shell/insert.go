package shell

import (
	"cmp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
)

// insertion is a text to insert before the byte at an offset. It has no line break.
type insertion struct {
	at   uint
	text string
}

// insert returns the text with its insertions, which keep their order at the same offset. If they cannot be placed safely, it
// returns the text as it is, and false.
func insert(text string, file *syntax.File, insertions []insertion) (string, bool) {
	if len(insertions) == 0 {
		return text, true
	}
	if strings.Contains(text, "\r") { // the parser skips it before a line break, but the shell reads it as a letter
		return text, false
	}
	slices.SortStableFunc(insertions, func(a, b insertion) int { return cmp.Compare(a.at, b.at) })
	var script strings.Builder
	done := uint(0)
	for _, i := range insertions {
		script.WriteString(text[done:i.at])
		if startsWord(text, i.at) {
			i.text = strings.TrimPrefix(i.text, " ")
		}
		script.WriteString(i.text)
		done = i.at
	}
	script.WriteString(text[done:])
	changed := parseText(script.String()) // nil also if the result is too long for an argument
	if changed == nil || !isSubsequence(listLiterals(file), listLiterals(changed)) {
		return text, false
	}
	return script.String(), true
}

// startsWord reports whether an insertion at this offset needs no space before it.
func startsWord(text string, at uint) bool {
	return at == 0 || strings.IndexByte(" \t\n", text[at-1]) >= 0 && !strings.HasSuffix(text[:at-1], `\`)
}

// listLiterals returns the literal parts of all words. An insertion at a wrong offset would change or hide one of them.
func listLiterals(file *syntax.File) (literals []string) {
	for node := range syntax.Preorder(file) {
		switch node := node.(type) {
		case *syntax.Lit:
			literals = append(literals, node.Value)
		case *syntax.SglQuoted:
			literals = append(literals, node.Value)
		}
	}
	return literals
}

func isSubsequence(part, whole []string) bool {
	for _, literal := range whole {
		if len(part) > 0 && part[0] == literal {
			part = part[1:]
		}
	}
	return len(part) == 0
}

// findStart returns the offset of the first byte of a statement, after its !.
func findStart(s *syntax.Stmt) uint {
	if len(s.Redirs) > 0 && (s.Cmd == nil || s.Cmd.Pos().After(s.Redirs[0].Pos())) {
		return s.Redirs[0].Pos().Offset()
	}
	return s.Cmd.Pos().Offset()
}

// findEnd returns the offset after a statement, without its ; and the bodies of its here-documents.
func findEnd(s *syntax.Stmt) (end uint) {
	if binary, ok := s.Cmd.(*syntax.BinaryCmd); ok {
		return findEnd(binary.Y)
	}
	if timed, ok := s.Cmd.(*syntax.TimeClause); ok && timed.Stmt != nil {
		return findEnd(timed.Stmt)
	}
	if s.Cmd != nil {
		end = s.Cmd.End().Offset()
	}
	for _, redirect := range s.Redirs {
		end = max(end, redirect.Word.End().Offset())
	}
	return end
}

var (
	echoEscape = model.Pattern(`\\[abcefnrtv0\\]`)
	echoChoice = model.Pattern(`^-n?[eE]`)
)

// listEchoOptions returns a -e for each echo that spells out an escape such as \n. Another echo prints a backslash in a variable
// as it is. written is Rule.Written.
func listEchoOptions(text string, file *syntax.File, written string) (options []insertion) {
	if file == nil || !strings.Contains(text, `\`) {
		return nil
	}
	echoes := listEchoes(file)
	asWritten := echoes
	if written != "" {
		asWritten = listEchoes(parseText(written))
	}
	hasEscape := func(word *syntax.Word) bool { return slices.ContainsFunc(word.Parts, spellsEscape) }
	for i, call := range asWritten[:min(len(asWritten), len(echoes))] {
		if !echoChoice().MatchString(call.Args[1].Lit()) && slices.ContainsFunc(call.Args, hasEscape) {
			options = append(options, insertion{echoes[i].Args[0].End().Offset(), " -e"})
		}
	}
	return options
}

// listEchoes returns the calls of echo that have arguments. file may be nil.
func listEchoes(file *syntax.File) (echoes []*syntax.CallExpr) {
	if file == nil {
		return nil
	}
	for node := range syntax.Preorder(file) {
		if call, ok := node.(*syntax.CallExpr); ok && len(call.Args) > 1 && call.Args[0].Lit() == "echo" {
			echoes = append(echoes, call)
		}
	}
	return echoes
}

func spellsEscape(part syntax.WordPart) bool {
	switch part := part.(type) {
	case *syntax.Lit:
		return echoEscape().MatchString(part.Value)
	case *syntax.SglQuoted:
		return !part.Dollar && echoEscape().MatchString(part.Value)
	case *syntax.DblQuoted:
		return slices.ContainsFunc(part.Parts, spellsEscape)
	}
	return false
}
