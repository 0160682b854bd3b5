package file

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
)

// refuseAbsentPattern refuses * in the path of an absent file, which would remove nothing and succeed. property is "" if the name
// is the path. A * in an inserted value is part of a name, and in a task with Jinja it cannot be told from the written text.
func refuseAbsentPattern(b *model.Body, property string) {
	if b.Text("ensure") != "absent" || b.FromPlaybook {
		return
	}
	v, shown := b.Named, b.Name
	if property != "" {
		v, shown = b.Values[property], b.Text(property)
	}
	if !strings.Contains(v.Template(), "*") {
		return
	}
	command := "rm -f PATTERN"
	if !strings.ContainsAny(v.Template(), " '\"$;&|<>()`\\"+model.PlaceholderByte) {
		command = "rm -f " + shown
	}
	b.Refuse(property, fmt.Sprintf("%q is not expanded here, so nothing would be removed", shown),
		fmt.Sprintf("write an exec with provider: shell and command: %q; if a name has a *, take it from a variable under vars", command))
}
