package shelltext_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/shelltext"
)

// Each line is a command in which % is a value. | separates words with blanks in them.
func TestReaderFindsTheArgumentsThatAShellReads(t *testing.T) {
	for line, want := range map[string]string{
		"sh|-c|echo %":                      "sh",
		"/bin/bash|-euo|pipefail|-c|echo %": "bash",
		"bash|-lc|%":                        "bash",
		"sudo|-u|app|sh|-ec|echo %":         "sh",
		"env|A=1|sh|-c|echo %":              "sh",
		"busybox|sh|-c|echo %":              "sh",
		"fish|--command=echo %":             "fish",
		"find|.|-exec|sh|-c|rm %|;":         "sh",
		"docker|exec|web|sh|-c|echo %":      "sh",
		"$SHELL|-c|echo %":                  "a shell",
		"\x00|-c|echo %":                    "a shell",
		"su|-c|echo %|app":                  "su",
		"su|-|app|-c|echo %":                "su",
		"su|app|--command=echo %":           "su",
		"runuser|-u|app|--command|echo %":   "runuser",
		"script|-qc|echo %|/dev/null":       "script",
		"flock|lock|-c|echo %":              "flock",
		"sg|staff|echo %":                   "sg",
		"ssh|host|echo %":                   "ssh",
		"ssh|host|echo|%":                   "ssh",
		"ssh|-p|22|-tt|host|--|echo %":      "ssh",
		"ssh|-o|ProxyCommand=nc %|host":     "ssh",
		"sshpass|-e|ssh|-p22|host|%":        "ssh",
		"watch|-n|2|ls %":                   "watch",
		"parallel|echo %|:::|a":             "parallel",
		"sh|-c|echo \"$1\"|sh|%":            "",
		"sh|script.sh|-c|%":                 "",
		"useradd|-s|/bin/bash|-c|%|bob":     "",
		"sudo|apt-get|install|ssh|curl|%":   "",
		"runuser|-u|app|--|nginx|-c|%":      "",
		"runuser|-u|app|--|sh|-c|%":         "sh",
		"flock|/lock|tar|-c|%":              "",
		"flock|/lock|sh|-c|%":               "sh",
		"flock|-w|5|/lock|-c|%":             "flock",
		"sh|%":                              "",
		"su|-c|id|%":                        "",
		"flock|%|-c|id":                     "",
		"script|-c|id|%":                    "",
		"ssh|%|uptime":                      "",
		"ssh|-p|%|host|uptime":              "",
		"ssh|-p%|host|uptime":               "",
		"watch|-x|ls|%":                     "",
		"watch|-n|%|ls":                     "",
		"parallel|echo|:::|%":               "",
		"tar|-c|%":                          "",
		"echo|%":                            "",
		"\x00|-x|%":                         "",
		"grep|-c|%|file":                    "",

		"python3|-c|print('%')":                 "python3",
		"uv|run|python3.12|-W|ignore|-uc|f(%)":  "python3.12",
		"sudo|-u|app|node|--eval=f(%)":          "node",
		"perl|-pi|-e|s/a/%/|file":               "perl",
		"ruby|-r|json|-e|f|-e|g(%)":             "ruby",
		"php|-d|a=1|-r|f(%)":                    "php",
		"docker|compose|exec|php|php|-r|f(%)":   "php",
		"npx|node|-e|f(%)":                      "node",
		"docker|exec|-e|A=%|node|npm|-p|%":      "",
		"python3|-c|print(sys.argv[1])|%":       "",
		"python3|script.py|-c|%":                "",
		"python3|-m|pip|install|-c|%":           "",
		"perl|-pi|-e|s/a/b/|%":                  "",
		"php|-c|%|script":                       "",
		"mkdir|node|-p|%":                       "",
		"sudo|docker|run|--name|node|-e|A=%|os": "",
	} {
		words := strings.Split(line, "|")
		for i, word := range words {
			front, _, ok := strings.Cut(word, "%")
			if !ok {
				continue
			}
			words[i] = strings.ReplaceAll(word, "%", "\x00")
			if got := shelltext.NewReader(words)(i, front); got != want {
				t.Errorf("%s: %q reads it, want %q", line, got, want)
			}
		}
	}
}

// A manifest may have half a million values in one command: comparing each with every word
// before it would take an hour.
func TestReaderOfAVeryLongCommand(t *testing.T) {
	words := strings.Split("cat"+strings.Repeat("|\x00", 500_000), "|")
	reader := shelltext.NewReader(words)
	for i := range words {
		if program := reader(i, ""); program != "" {
			t.Fatalf("%s reads argument %d", program, i)
		}
	}
}

// | separates words with blanks in them.
func TestInputReaderFindsTheProgramsThatReadCommands(t *testing.T) {
	for line, want := range map[string]string{
		"sh": "sh", "/bin/sh": "sh", "bash|-s|arg": "bash", "bash|-eux": "bash", "bash|-o|pipefail": "bash", "sh|-": "sh", "sh|/dev/stdin": "sh",
		"sudo|bash": "bash", "sudo|-u|app|bash|-s": "bash", "env|A=1|bash": "bash", "sudo|-i": "sudo", "sudo|-u|app|-s": "sudo", "sudo|cat|-s": "", "su|-|app": "su", "busybox|sh": "sh",
		"ssh|h": "ssh", "ssh|-p|22|h": "ssh", "ssh|h|bash|-s": "ssh", "ssh|h|sudo bash": "ssh", "sshpass|-e|ssh|h": "ssh",
		"docker|exec|-i|c|sh": "sh", "kubectl|exec|-i|pod|--|sh": "sh",
		"python3": "python3", "python3.11|-W|ignore|-": "python3.11", "env|perl|-w": "perl", "ssh|h|python3 -": "ssh", "node|-": "node",
		"python3|-c|x": "", "python3|-um|json.tool": "", "perl|-pe|x": "", "node|--eval=x": "", "ruby|-r|json|script": "", "php|script": "",
		"xargs|sh|-c": "xargs", "xargs|-I{}|sh|-c|echo {}": "xargs", "xargs|-n|1|ssh|h": "xargs", "xargs|-I|X|su|-c|ls X": "xargs",
		"sudo|sh|-c|cat|sh": "", "xargs": "", "xargs|sh|-c|echo $1|sh": "", "xargs|-I{}|sh|-c|echo $1|sh|{}": "", "xargs|-0|rm|--": "",
		"at|now": "at", "sudo|batch": "batch", "crontab|-": "crontab", "crontab|-u|app|-": "crontab",
		"parallel|-j4": "parallel", "sh|-c|cat; sh -s": "sh", "/bin/sh|-c|set -e; sudo bash 2>&1": "sh", "sh|-c|if x; then sh >log; fi": "sh",
		"su|-c|bash|app": "su", "$SHELL": "$SHELL",
		"sh|script.sh": "", "sh|-c|cat": "", "sh|-c|cat > x": "", "sh|-c|sh script": "", "sh|-c|sh < file": "", "ssh|h|cat > x": "", "ssh|h|tee": "", "su|-c|cat|app": "",
		"at|-f|script|now": "", "crontab|file": "", "crontab|-u|app|file": "", "useradd|bob|-s|/bin/bash": "", "tee|sh": "", "docker|exec|-i|c|psql": "",
		"sudo|tee|/etc/x": "", "parallel|echo": "", "psql": "", "runuser|-u|app|cat": "", "flock|lock|cat": "",
	} {
		if got := shelltext.InputReader(strings.Split(line, "|")); got != want {
			t.Errorf("%s: %q; want %q", line, got, want)
		}
	}
}
