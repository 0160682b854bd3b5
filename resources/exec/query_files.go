package exec

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	inputfiles "github.com/settle-cm/settle/providers/inputs"
)

// redirectedOutput matches a redirection to a file, which a shell text writes and does not read.
var redirectedOutput = model.Pattern(`>+\s*\S+`)

// clockCommand matches a call of date with a format, and at most the option for UTC.
var clockCommand = model.Pattern(`^(?:/usr)?(?:/bin/)?date(?: +(?:-u|--utc|-I\w*|--iso-8601\S*|\+[\w%:.-]*|'\+[^']*'|\+?"[\w%:. +-]*"|\+'[^']*'))*\s*$`)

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
