package exec

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// severalOptions matches a value such as "-O2 -Wall" or "pandoc -s", which make would split into arguments.
var severalOptions = model.Pattern(`^\S+ +--?[A-Za-z]|^--?[A-Za-z]\S* +\S`)

// adviseOnSplitting returns a note for a failed command that got a value with several options as one argument.
func (c *command) adviseOnSplitting() []string {
	if c.sensitive || c.undoneID != "" {
		return nil
	}
	for _, p := range c.text.placeholders {
		code, isPlain := strings.CutPrefix(p.Expr, "${var.")
		if isPlain && severalOptions().MatchString(p.Text) {
			return []string{p.Expr + " was passed as one argument, although it has spaces; to split it, write ${raw.var." + code}
		}
	}
	return nil
}
