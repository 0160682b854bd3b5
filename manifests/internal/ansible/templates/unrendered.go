package templates

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/ansiblefacts"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// This file detects template syntax that will not be rendered: Jinja in plain values, and ${…} in Jinja templates.

var (
	jinjaTag = model.Pattern(`(?s)\{\{(.*?)\}\}|\{%-?\s*(?:if|for|set)\s`)
	// freeName matches a string literal, which is skipped, or an identifier with the prefix, if any, that makes it a key
	// (.), a filter (|) or a Go template variable ($).
	freeName = model.Pattern(`"[^"]*"|'[^']*'|([.$]|\|\s*)?([A-Za-z_]\w*)`)
	// notOutput matches Jinja's raw blocks, comments, expressions and statements.
	notOutput = model.Pattern(`(?s)\{%[-+]?\s*raw\s*-?%\}.*?endraw\s*[-+]?%\}|\{#.*?#\}|\{\{.*?\}\}|\{%.*?%\}`)
	ownPath   = model.Pattern(`\$\{(?:var\.[\w-]+|each\.(?:key|value)|host\.(\w+))`)
)

// checkBraces reports unrendered Jinja in a variable's value, which Ansible would have rendered. Braces that mention no
// known variable are accepted, because many programs have their own template syntax.
func (r *rendering) checkBraces(name, text string) {
	isCertain := r.namesVariable(text)
	if !isCertain && !singleName().MatchString(text) {
		return
	}
	p := r.Problem(r.Path.Pos, "the value of "+name+" holds Jinja, which stays as it is",
		"read a role's defaults with vars_from: {file: FILE, ansible: true}, write ${var.NAME} under vars, or keep the text with !unsafe before it")
	if isCertain {
		r.mistakes = append(r.mistakes, p)
	} else {
		r.Sink.Note(p)
	}
}

func (r *rendering) namesVariable(text string) bool {
	for _, tag := range jinjaTag().FindAllStringSubmatch(text, -1) {
		if strings.HasPrefix(tag[0], "{%") {
			return true
		}
		for _, m := range freeName().FindAllStringSubmatch(tag[1], -1) {
			if name := m[2]; m[1] == "" && name != "" && r.isVariable(name) {
				return true
			}
		}
	}
	return false
}

// isVariable reports whether a name is certainly meant as a variable. Ansible's manual gives secrets the prefix vault_.
func (r *rendering) isVariable(name string) bool {
	return name == "lookup" || strings.HasPrefix(name, "vault_") || r.with[name] != nil || r.Values.Declares(name) || ansiblefacts.MayHave(name)
}

// checkExpressions reports the first ${var.…} in the text of a Jinja template.
func (r *rendering) checkExpressions(path, text string, isLookedUp bool) {
	if !ownPath().MatchString(text) {
		return
	}
	output := notOutput().ReplaceAllStringFunc(text, func(part string) string { return strings.Repeat(" ", len(part)) })
	for _, m := range ownPath().FindAllStringSubmatchIndex(output, -1) {
		if m[2] >= 0 && !slices.Contains(value.Facts, text[m[2]:m[3]]) {
			continue
		}
		before, name := text[:m[0]], text[m[0]+len("${"):m[1]]
		pos := model.Pos{File: path, Line: 1 + strings.Count(before, "\n"), Column: 1 + utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:])}
		p := r.Problem(pos, "${"+name+"} is no expression in a Jinja template, and stays as it is",
			"write {{ "+strings.TrimPrefix(name, "var.")+" }}, or keep the text between {% raw %} and {% endraw %}")
		if !isLookedUp {
			r.Sink.Refuse(p)
		} else {
			r.Sink.Note(p)
		}
		return
	}
}
