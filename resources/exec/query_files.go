package exec

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	inputfiles "github.com/settle-cm/settle/providers/inputs"
)

// redirectedOutput matches a redirection to a file, which a shell text writes and does not read.
var redirectedOutput = model.Pattern(`>+\s*\S+`)

const dateCall = `(?:\w+=\S+ +)*(?:/usr)?(?:/bin/)?date(?: [^$|;&<()\x60\n]*)?`

var (
	// clockCommand matches a call of date, and a call of echo or printf whose only substitutions are such calls.
	clockCommand = model.Pattern(`^(?:` + dateCall + `|(?:echo|printf) (?:[^$|;&<\x60\n]*\$\(` + dateCall + `\))+[^$|;&<\x60\n]*)\s*$`)
	fileOption   = model.Pattern(` (?:-[a-z]*[rf]|--reference|--file)\b`)
)

// isClock reports whether a command only prints the time, and not the time of a file.
func isClock(text string) bool {
	return clockCommand().MatchString(text) && !fileOption().MatchString(text)
}

// readNamedFiles returns model.Reading.Files for the command of a fact: the words that name existing files in the project.
func (c *command) readNamedFiles() map[string]string {
	who, err := c.account()
	if err != nil {
		return nil
	}
	words := slices.Clone(c.argv)
	for _, word := range c.argv { // it may be a shell text, code for an interpreter, or --file=NAME
		isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\n'\"`<|;&()=", r) }
		words = append(words, strings.FieldsFunc(redirectedOutput().ReplaceAllString(word, " "), isSeparator)...)
	}
	slices.Sort(words)
	dir, versions := c.dir(who), map[string]string{}
	for _, word := range slices.Compact(words) {
		if !c.isInProject(dir, word) {
			continue
		}
		if version := inputfiles.ReadVersion(joinDir(dir, word)); version != "" {
			versions[joinDir(dir, word)] = version
		}
	}
	return versions
}
