package exec

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// In CI, the state stores a reference in place of each secret. A rollback replaces it with the current value.
func TestStoredUndoRunsWithItsReplacedValues(t *testing.T) {
	for _, row := range []struct {
		name   string
		values declaration
		argv   []string
		stdin  string
	}{
		{"a word", declaration{"undo": list("revoke", "hunter2")}, []string{"revoke", "new one"}, ""},
		{"stdin", declaration{"undo": text("again"), "stdin": text("hunter2")}, []string{"grant"}, "new one"},
	} {
		row.values["command"], row.values["environment"] = text("grant"), pairs("KEY", "hunter2")
		target := reverse(t, row.values).Targets[0]
		target.Detail = MapStoredValues(target.Detail, strings.NewReplacer("hunter2", "new one").Replace)
		r := &runner{ends: exits(0)}
		step := Reverser(options(r)).Return(model.Return{UndoTarget: target})
		if _, err := step.Run(t.Context(), model.Stage{}); err != nil {
			t.Fatal(err)
		}
		c := r.commands[0]
		if !slices.Equal(c.Argv, row.argv) || string(c.Stdin) != row.stdin || !slices.Contains(c.Env, "KEY=new one") {
			t.Errorf("%s: ran %q with stdin %q and %q", row.name, c.Argv, c.Stdin, c.Env)
		}
		if strings.Contains(target.Detail, "hunter2") {
			t.Errorf("%s: the record still has the secret: %s", row.name, target.Detail)
		}
	}
}
