package expressions

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// DescribeMissing formats the error for a path that has no value, including how far it resolved and which keys exist there.
// whole is the value of the path's first name. give is advice on setting the variable, and usual on adding a default.
func DescribeMissing(x *value.Expr, whole any, give, usual string, suggest func(word string, known []string) string) (message, suggestion string) {
	suggestion = usual
	last, steps := value.At(whole, x.Path[1:])
	written := "${" + strings.Join(append([]string{x.Root}, x.Path[:1+steps]...), ".") + "}"
	switch last := last.(type) {
	case nil:
		if x.Root == "host" {
			return x.Text + ": this machine does not say", "give it with --fact " + x.Path[0] + "=…"
		}
		return fmt.Sprintf("%s: the variable %s has no value", x.Text, x.Path[0]), give + ", or " + suggestion
	case value.Null:
		message = fmt.Sprintf("%s: %s is null", x.Text, written)
	case value.Map:
		message = fmt.Sprintf("%s: %s has no %q", x.Text, written, x.Path[1+steps])
		suggestion = describeKeys(last, x.Path[1+steps], suggest) + "; " + suggestion
	case []any:
		message = fmt.Sprintf("%s: %s has no item %q", x.Text, written, x.Path[1+steps])
		if len(last) > 0 {
			suggestion = fmt.Sprintf("its items are 0 to %d; %s", len(last)-1, suggestion)
		}
	default:
		message = fmt.Sprintf("%s: %s is %s, which has no parts", x.Text, written, value.Describe(last))
	}
	return message, suggestion
}

// describeKeys lists up to 20 keys of m for an error about a missing key.
func describeKeys(m value.Map, missing string, suggest func(string, []string) string) string {
	const most = 20
	if len(m) == 0 {
		return "it is empty"
	}
	keys := model.ListSome(m.Keys(), most)
	if meant := suggest(missing, m.Keys()); meant != "" {
		return fmt.Sprintf("did you mean %q? It has %s", meant, keys)
	}
	return "it has " + keys
}
