package exec

import (
	"context"
	"maps"
	"testing"

	"github.com/settle-cm/settle/model"
)

type declaration = map[string]model.Value

// runWithTerminal runs a command while settle has a terminal. It returns how the command got it, and the notes.
func runWithTerminal(t *testing.T, values declaration, stage model.Stage, exit model.Exit) (string, []string) {
	t.Helper()
	how := "not"
	opts := options(&runner{ends: func(cmd model.Command) (model.Exit, error) {
		if cmd.SharesTerminal {
			how = "as input"
		}
		return exit, nil
	}})
	opts.Terminal = func(_ context.Context, id string, _ model.Command, _ []int) (model.Exit, error) {
		how = "directly as " + id
		return exit, nil
	}
	all := declaration{"command": text("/bin/login")}
	maps.Copy(all, values)
	effect, err := declare(t, opts, all).Run(t.Context(), stage)
	if (err != nil) != (exit.Code != 0) {
		t.Errorf("exit %d: error %v", exit.Code, err)
	}
	return how, effect.Notes()
}

func TestWhichCommandGetsTheTerminal(t *testing.T) {
	interactive, task := declaration{"interactive": {Bool: true}}, model.Stage{OffersTerminal: true}
	for _, row := range []struct {
		name   string
		values declaration
		stage  model.Stage
		want   string
	}{
		{"a command of an apply", nil, model.Stage{}, "not"},
		{"a command of a task", nil, task, "as input"},
		{"interactive: true", interactive, model.Stage{}, "directly as exec#x"},
		{"interactive: true beside other commands", interactive, model.Stage{HasNoTerminal: true}, "not"},
		{"interactive: false", declaration{"interactive": {}}, task, "not"},
		{"its question would be hidden", declaration{"sensitive": {Bool: true}}, task, "not"},
		{"it has another input", declaration{"stdin": text("yes")}, task, "not"},
	} {
		if got, _ := runWithTerminal(t, row.values, row.stage, model.Exit{Began: true}); got != row.want {
			t.Errorf("%s: got the terminal %s, want %s", row.name, got, row.want)
		}
	}
}

func TestGuardFailsIfSudoCannotPrompt(t *testing.T) {
	const noTerminal = "sudo: a terminal is required to read the password; either use the -S option\nsudo: a password is required\n"
	for _, row := range []struct {
		name, property, output string
		code                   int
		fails                  bool
	}{
		{"onlyif would skip the command", "onlyif", noTerminal, 1, true},
		{"unless would repeat the command", "unless", noTerminal, 1, true},
		{"an old sudo", "unless", "sudo: no tty present and no askpass program specified\n", 1, true},
		{"sudo -n", "onlyif", "sudo: a password is required\n", 1, false},
		{"a fallback has succeeded", "onlyif", noTerminal, 0, false},
		{"a line of a log", "unless", "host " + noTerminal, 1, false},
	} {
		opts := options(&runner{ends: func(model.Command) (model.Exit, error) {
			return model.Exit{Began: true, Code: row.code, Output: row.output}, nil
		}})
		_, err := declare(t, opts, declaration{"command": text("/bin/true"), row.property: text("sudo true")}).Check(t.Context(), model.Ask{})
		if (err != nil) != row.fails {
			t.Errorf("%s: error %v, want one: %t", row.name, err, row.fails)
		}
	}
}

func TestFailureForLackOfATerminalSuggestsInteractive(t *testing.T) {
	const sudo = "sudo: a terminal is required to read the password"
	for _, row := range []struct {
		name, output     string
		values           declaration
		isTask, getsNote bool
	}{
		{"a prompt in an apply", sudo, nil, false, true},
		{"not another failure", "no such file", nil, false, false},
		{"not a prompt that could read the terminal", sudo, nil, true, false},
		{"an editor in a task", "Output is not a terminal", nil, true, true},
		{"not if interactive is set", sudo, declaration{"interactive": {Bool: true}}, false, false},
		{"not if stdin excludes interactive", sudo, declaration{"stdin": text("yes")}, false, false},
	} {
		exit := model.Exit{Began: true, Code: 1, Output: row.output}
		_, notes := runWithTerminal(t, row.values, model.Stage{OffersTerminal: row.isTask}, exit)
		if (len(notes) > 0) != row.getsNote {
			t.Errorf("%s: notes %q, want one: %v", row.name, notes, row.getsNote)
		}
	}
}
