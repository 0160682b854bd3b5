package exec

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/resources/exec/internal/scripts"
)

// A list under `command` has the words of one command, but a list under `onlyif` or `unless` has one guard in each item.
// This file detects a guard that is written as a list of words, such as `onlyif: [test, -e, x]`. Its first word runs alone,
// and may skip the resource in every run.

// refuseOptionAsGuard refuses a guard under property that begins with a dash. With a `shell` such as [perl, -e], a guard is
// code of another language, which may begin with a dash.
func (c *command) refuseOptionAsGuard(b *model.Body, property string) {
	if words := b.Each("shell"); len(words) > 0 && !scripts.IsShell(filepath.Base(words[0].Text)) {
		return
	}
	items := b.Each(property)
	at := slices.IndexFunc(items, func(v model.Value) bool { return strings.HasPrefix(v.Text, "-") })
	switch {
	case at == 0:
		b.RefuseAt(items[at].Pos, property, "a guard begins with -, so it names no program", "begin it with the program: "+property+": test -e FILE")
	case at > 0:
		b.RefuseAt(items[at].Pos, property, "a guard begins with -: each item of the list is a separate command", c.suggestOneGuard(property))
	}
}

// plainWord matches a guard that is one word for a shell too, and is neither an option, an assignment nor the builtin `:`.
var plainWord = model.Pattern(`^[\pL\pN_./][\pL\pN_./:@%+,-]*$`)

// noteWordsAsGuards returns a note if the list of guards that has stopped the resource consists of single words, and a word
// after the first names no program. A plan gets no note, because an earlier resource may yet create that program.
func (c *command) noteWordsAsGuards(ask model.Ask, d *model.Decision, who account) []string {
	if ask.Preview || d.Act || len(d.Guards) == 0 {
		return nil
	}
	property := d.Guards[len(d.Guards)-1].Property
	var words []string
	for i, g := range c.guards.Commands {
		if g.Property == property {
			words = append(words, c.guardTexts[i].filled)
		}
	}
	if len(words) < 2 || slices.ContainsFunc(words, isNoPlainWord) {
		return nil
	}
	dir := c.dir(who)
	_, path := c.environment(who, dir, "")
	isNoProgram := func(word string) bool {
		_, err := c.w.LookPath(word, dir, path)
		return err != nil
	}
	isArgument := func(word string) bool {
		isScriptAfterScript := strings.Contains(words[0], "/") && strings.Contains(word, "/") // as in [./is-built, ./app]
		return !isScriptAfterScript && isNoProgram(word)
	}
	at := slices.IndexFunc(words[1:], isArgument)
	if at < 0 || isNoProgram(words[0]) {
		return nil
	}
	return []string{fmt.Sprintf("%s: item %d names no program, and each item of the list is a separate command; %s",
		property, at+2, c.suggestOneGuard(property))}
}

func isNoPlainWord(text string) bool { return !plainWord().MatchString(text) }

// needsYAMLQuotes matches a text that YAML would not read as one plain string, either in a block or in a flow mapping.
var needsYAMLQuotes = model.Pattern(`^[^\pL\pN_./]|[,\[\]{}\n]|: | #|:$`)

// suggestOneGuard returns the spelling of the guards under property as the words of one guard. It shows expressions instead
// of their values, which may be secrets.
func (c *command) suggestOneGuard(property string) string {
	const advice = "write one command as one string"
	if c.sensitive {
		return advice
	}
	var words []string
	for i, g := range c.guards.Commands {
		if g.Property != property {
			continue
		}
		text := &c.guardTexts[i]
		word := model.RestoreExpressions(text.line, text.placeholders)
		if len(text.placeholders) == 0 && strings.ContainsAny(word, " \t\n") {
			word = posix.Quote(word)
		}
		words = append(words, word)
	}
	line := strings.Join(words, " ")
	if needsYAMLQuotes().MatchString(line) {
		line = strconv.Quote(line)
	}
	return advice + ": " + property + ": " + line
}
