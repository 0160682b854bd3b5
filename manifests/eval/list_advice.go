package eval

import (
	"fmt"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// adviseOnList returns what to write in place of the expression x, whose value is a list, in the string n. In a command,
// join gives a single argument, so the suggestion first shows how to get one argument per item.
func adviseOnList(f Frame, n *yaml.Node, x *value.Expr) string {
	code, _, _ := strings.Cut(strings.TrimSuffix(strings.TrimPrefix(x.Text, "${"), "}"), ":-")
	quote := `"`
	if n.Style&yaml.DoubleQuotedStyle != 0 { // a double quote would end the YAML string
		quote = "'"
	}
	space := quote + " " + quote
	if strings.HasPrefix(code, value.JinjaPrefix) {
		return fmt.Sprintf("join its items: ${%s | join(%s)}", code, space)
	}
	code = strings.TrimPrefix(code, "raw.")
	join := fmt.Sprintf("join(%s, %s)", code, space)
	switch f.kind {
	case model.CommandLine:
		return fmt.Sprintf("for one argument per item, replace the whole command by ${concat([%s], %s)}, "+
			"or write ${raw.%s} in shell text; ${%[3]s} is a single argument", quote+"PROGRAM"+quote, code, join)
	case model.CommandLines: // a list would be several guards
		return fmt.Sprintf("for one argument per item, write ${raw.%s} in shell text; ${%[1]s} is a single argument", join)
	}
	return "join its items: ${" + join + "}"
}
