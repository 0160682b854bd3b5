//go:build linux || darwin

package exec_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
)

// listFindings returns the errors and warnings of a load, each with its property.
func listFindings(loaded manifests.Result) string {
	var lines []string
	for _, p := range loaded.Problems {
		lines = append(lines, "error: "+p.Property+": "+p.Message)
	}
	for _, p := range loaded.Warnings {
		lines = append(lines, "warning: "+p.Property+": "+p.Message)
	}
	return strings.Join(lines, "\n")
}

func TestValidationOfAnExec(t *testing.T) {
	w := newWorkdir(t)
	for _, row := range []struct{ name, properties, want string }{
		{"absent is refused", "ensure: absent", "error: ensure: a command cannot be absent"},
		{"present has no effect", "ensure: present", ""},
		{"an empty program is refused", `command: "'' x"`, "error: command: command is empty"},
		{"a blank script is refused", `command: " ", provider: shell`, "error: command: command is empty"},
		{"an unquoted umask is refused", "umask: 22", "error: umask: umask 22 is a number to YAML"},
		{"an empty list of paths is refused", "creates: []", "error: creates: the list is empty"},
		{"exclusions alone are refused", `inputs: "!test.c"`, `error: inputs: the list has only exclusions`},
		{"an invalid exclusion is refused", `inputs: a, generates: [b, "![a"]`, `error: generates: "![a" is not a valid pattern`},
		{"generates needs inputs", `generates: out`, `error: generates: generates needs inputs`},
		{"relocatable needs inputs", `relocatable: true`, `error: relocatable: relocatable needs inputs`},
		{"a broken pattern is refused", `inputs: "[a"`, `error: inputs: "[a" is not a valid pattern`},
		{"inputs cannot start a refreshonly command", "inputs: a, refreshonly: true", "error: inputs: a command with refreshonly runs only when refreshed, whatever its inputs are"},
		{"pins is refused with unchanged: true", "unchanged: true, pins: exec#other", "error: pins: a command that always counts as unchanged is not recorded, so it cannot pin anything"},
		{"pins is accepted otherwise", "pins: exec#other", ""},

		{"a command in the place of the shell is refused", "shell: make all", `error: shell: "make all" is no program: shell names the one that runs the command`},
		{"a shell and its options as one word", "command: a, shell: bash -c", `error: shell: "bash -c" is one word`},
		{"a shell without -c", "command: a, shell: [bash, -e]", "warning: shell: bash takes what the command says for the name of a script"},
		{"a line cannot be the name of a script", "command: make all, shell: [bash]", "error: shell: bash takes what the command says for the name of a script"},
		{"a shell with -c among its options", "command: a, shell: [bash, -ec]", ""},
		{"another interpreter", "command: a, shell: [perl, -e]", ""},

		{"an assignment as the program", "command: A=1 make", `error: command: "A=1" is taken for the program`},
		{"an expression without braces", "command: echo $var.x", `error: command: "$var.x" is not expanded`},
		{"curly quotes", "provider: shell, command: git commit -m “a b”", "warning: command: “ (U+201C) quotes nothing: it is part of a word"},
		{"an apostrophe", "command: echo it’s done", "warning: command: ’ (U+2019) quotes nothing: it is part of a word"},
		{"a no-break space", "command: touch\u00a0a", "error: command: a no-break space (U+00A0) separates no words"},
		{"a reboot", "creates: a, command: sudo reboot", "error: command: the reboot may end settle before the command ends: the next run would reboot again"},
		{"a delayed reboot", "creates: a, command: shutdown -r +1", "warning: command: the reboot may end settle before the command ends: the next run would reboot again"},

		{"a variable without a shell", "command: echo $HOME", `warning: command: "$HOME" is not expanded`},
		{"provider: posix silences the warning about a variable", "command: echo $HOME, provider: posix", ""},
		{"a list of words silences the warning about a variable", "command: [echo, $HOME], undo: [echo, $HOME]", ""},
		{"a variable with provider: shell", "command: echo $HOME, provider: shell", ""},
		{"a tilde in a path", "creates: ~/out", "error: creates: ~ is not expanded here"},
		{"a variable in the environment", "environment: {A: $HOME/bin}", "error: environment: $HOME is not expanded in A"},
		{"a variable that a program may expand", "environment: {A: $ORIGIN/lib}", "warning: environment: $ is not expanded here"},
		{"a longer name than HOME", "environment: {A: $HOMEBREW}", "warning: environment: $ is not expanded here"},
		{"a remote home directory", `environment: {A: "web1:~/app"}`, ""},
		{"a pattern for a file tool", "command: rm *.o", `error: command: "*.o" is not expanded: no shell reads this command`},
		{"provider: posix passes it on", "command: rm *.o, provider: posix", ""},
		{"$5 is not a variable", "environment: {A: $5}", ""},
		{"a script in the environment has its own variables", `environment: {A: "cd $HOME\nls"}`, ""},
		{"a pattern in creates", `creates: "out/*.o"`, `error: creates: "out/*.o" is not expanded here, so the command would run each time`},
		{"brackets in creates", `creates: "[id].js"`, `warning: creates: "[id].js" is not expanded here: it is taken as it stands`},
		{"a pattern in inputs", `inputs: "src/*.c"`, ""},

		{"a guard beside subscribe is ambiguous", "unless: test -e out, subscribe: exec#other", "error: unless: exec#other refreshes this resource, which has a guard, so it needs on_refresh"},
		{"on_refresh decides between subscribe and a guard", "unless: test -e out, subscribe: exec#other, on_refresh: run", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			if got := listFindings(w.read("- exec: [other: {}]\n" + oneExec(row.properties))); got != row.want {
				t.Errorf("got  %s\nwant %s", got, row.want)
			}
		})
	}
}

// The manifests are only validated, so none of these commands runs.
func TestValidationWarnsOfAnUndeclaredReboot(t *testing.T) {
	w := newWorkdir(t)
	for properties, isWarned := range map[string]bool{
		`creates: a, command: "/sbin/reboot"`:                   true,
		`creates: a, command: "sudo nohup reboot"`:              true,
		`creates: a, command: "(sync) && systemctl reboot"`:     true,
		`creates: a, command: "shutdown -r now"`:                true,
		`creates: a, command: "init 6"`:                         true,
		`creates: a, command: "reboot --help"`:                  false,
		`creates: a, command: "systemctl restart reboot-timer"`: false,
		`creates: a, command: "echo reboot"`:                    false,
		`creates: a, command: reboot, reboots: true`:            false,
		`creates: a, command: reboot, reboots: false`:           false,
		`onlyif: "test -e a", command: reboot`:                  false,
	} {
		got := listFindings(w.read(oneExec("provider: shell, " + properties)))
		if strings.Contains(got, "the next run would reboot again") != isWarned {
			t.Errorf("%s: findings %q, want a warning: %v", properties, got, isWarned)
		}
	}
}

func TestValidationOfOtherManifestsWithCommands(t *testing.T) {
	const file = "- exec: [other: {}]\n- file: [f: {path: f, "
	w := newWorkdir(t)
	for _, row := range []struct{ name, yaml, want string }{
		{"CCM runs an absent command", "ccm: {resources: [exec: [x: {ensure: absent}]]}", "warning: ensure: absent has no effect: the command runs"},
		{"the guard of a file has no shell", file + "unless: test -e $HOME}]", `error: unless: "$HOME" is not expanded: no shell reads this command`},
		{"CCM passes a pattern on", "ccm: {resources: [exec: [rm *.o: {}]]}", `warning: command: "*.o" is not expanded: it is passed on as it stands`},
		{"CCM passes an assignment on", "ccm: {resources: [exec: [A=1 make: {}]]}", `warning: command: "A=1" is taken for the program`},
		{"CCM passes a variable on", "ccm: {resources: [exec: [x: {environment: [A=$HOME]}]]}", "warning: environment: $ is not expanded here"},
		{"a refreshed file with a guard needs on_refresh", file + "unless: a, subscribe: exec#other}]", "error: unless: exec#other refreshes this resource, which has a guard, so it needs on_refresh"},
		{"on_refresh silences the warning about the guard", file + "unless: a, subscribe: exec#other, on_refresh: run}]", ""},
		{"a file without a guard needs no on_refresh", file + "subscribe: exec#other}]", ""},
		{"creates of a provision is not expanded", "- provision: [a: {helper: a, creates: $HOME/a}]", "error: creates: $HOME is not expanded here"},
	} {
		t.Run(row.name, func(t *testing.T) {
			if got := listFindings(w.read(row.yaml)); got != row.want {
				t.Errorf("got  %s\nwant %s", got, row.want)
			}
		})
	}
}

func TestPipeInTheGuardOfAFileDoesNotSuggestAProvider(t *testing.T) {
	problems := newWorkdir(t).read("- file: [f: {path: f, unless: a | b}]").Problems
	if len(problems) != 1 || problems[0].Suggestion != "write sh -c '…' around it" {
		t.Errorf("problems: %v", problems)
	}
}

func TestPathsThatPruningKeepsForACommand(t *testing.T) {
	for _, row := range []struct{ name, properties, want string }{
		{"not a program from PATH", "command: make", ""},
		{"its directory", "cwd: build", "DIR/build"},
		{"its program", "command: bin/tool --fast", "DIR/bin/tool"},
		{"creates starts at cwd", "cwd: /srv, creates: [out, /var/../opt/out]", "/srv /srv/out /opt/out"},
		{"a path that unless tests", "unless: test -f done", "DIR/done"},
		{"not a path that onlyif tests", "onlyif: test -f todo", ""},
		{"not a path in a home that is not known yet", "user: deploy, creates: [out, /out]", "/out"},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := newWorkdir(t)
			uses := w.load(oneExec(row.properties)).Manifest.Resources[0].Objects.Uses
			if want := strings.Fields(strings.ReplaceAll(row.want, "DIR", w.dir)); !slices.Equal(uses, want) {
				t.Errorf("uses %q, want %q", uses, want)
			}
		})
	}
}
