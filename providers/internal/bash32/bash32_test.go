package bash32_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/settle-cm/settle/providers/internal/bash32"
)

func TestEscapeBraces(t *testing.T) {
	for _, row := range []struct{ name, text, escaped, prints string }{
		{"double quotes", `echo "$(echo "{\"a\":1,\"b\":2}")"`, `echo "$(echo ""\{"\"a\":1,\"b\":2}")"`, `{"a":1,"b":2}`},
		{"single quotes", `echo "$(echo '"{a,b}"')"`, `echo "$(echo ''\"''\{'a,b}'\"'')"`, `"{a,b}"`},
		{"a range", `echo "$(echo "{1..3}")"`, `echo "$(echo ""\{"1..3}")"`, `{1..3}`},
		{"after a backslash", `echo "$(echo "\{a,b}")"`, "", `\{a,b}`},
		{"unquoted braces still expand", `echo "$(echo {a,b})"`, "", `a b`},
		{"outside the substitution", `echo "$(echo a){a,b}" '{a,b}'`, "", `a{a,b} {a,b}`},
		{"an unquoted substitution", `echo $(echo "{a,b}")`, "", `{a,b}`},
		{"a parameter expansion", `x=; echo "$(echo ${x:-'{a,b}'})"`, "", `{a,b}`},
		{"a here-document", "echo \"$(cat <<E\n'{a,b}'\nE\n)\"", "", `'{a,b}'`},
		{"backquotes", "echo $(:)\"`echo '{a,b}'`\"", "", `{a,b}`},
		{"quotes with a dollar", `echo "$(echo $'{a,b}')"`, "", `{a,b}`},
	} {
		if row.escaped == "" {
			row.escaped = row.text
		}
		argv := bash32.EscapeBraces([]string{"bash", "-c", row.text})
		out, err := exec.Command(argv[0], argv[1:]...).Output()
		if argv[2] != row.escaped || err != nil || string(out) != row.prints+"\n" {
			t.Errorf("%s: %s prints %q, %v", row.name, argv[2], out, err)
		}
	}
}

func TestOnlyATextForShOrBashIsEscaped(t *testing.T) {
	const text = `echo "$(echo "{a,b}")"`
	for words, want := range map[string]bool{
		"/bin/sh -c": true, "/bin/bash -euo pipefail -c": true, "/usr/bin/env bash -c": true,
		"zsh -c": false, "sh script": false, "sh -c text name": false, "env": false,
	} {
		argv := append(strings.Fields(words), text)
		last := len(argv) - 1
		if got := bash32.EscapeBraces(argv)[last]; (got != text) != want || argv[last] != text {
			t.Errorf("%s: got %s, and the caller has %s", words, got, argv[last])
		}
	}
}
