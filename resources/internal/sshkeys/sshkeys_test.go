package sshkeys

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX"

func TestFingerprintsAreThoseOfSSHKeygen(t *testing.T) {
	if _, err := exec.LookPath("ssh-keygen"); err != nil {
		t.Skip("no ssh-keygen here")
	}
	for kind, bits := range map[string]string{"ed25519": "256", "ecdsa": "384", "rsa": "1024"} {
		file := filepath.Join(t.TempDir(), "key")
		out, err := exec.Command("sh", "-c", `ssh-keygen -q -t "$1" -b "$2" -N '' -C 'a b' -f "$0" && ssh-keygen -lf "$0"`, file, kind, bits).Output()
		line, readErr := os.ReadFile(file + ".pub")
		if err != nil || readErr != nil {
			t.Fatal(err, readErr)
		}
		const options = `from="10.0.0.1",command="echo \"a b\"" `
		want := options + strings.Fields(string(line))[0] + " " + strings.Fields(string(out))[1] + " a b"
		if got, err := Describe(options + string(line)); got != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

func TestWrongKeysSayWhy(t *testing.T) {
	for line, want := range map[string]string{
		key[:len(key)-4]:        "damaged",
		key[:len(key)-1] + " x": "damaged",
		strings.Replace(key, "ssh-ed25519", "ssh-rsa", 1): "damaged",
		strings.Fields(key)[1]:                            "not a public key",
		"~/.ssh/id_ed25519.pub":                           "names a file",
		"---- BEGIN SSH2 PUBLIC KEY ----":                 "not a public key",
	} {
		if _, err := Describe(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}

func TestALineIsSplitAsSSHDSplitsIt(t *testing.T) {
	const noBreak = "\u00a0"
	for line, want := range map[string]string{
		strings.Replace(key, " ", "\t", 1) + "\tana":      "",
		key + " Ana" + noBreak + "Lima\u2003AAAA ssh-rsa": "",
		strings.Replace(key, " ", noBreak, 1) + " ana":    "U+00A0",
		key + noBreak + "ana@laptop":                      "U+00A0",
		"restrict\u202f" + key:                            "U+202F",
		key[:len(key)-4] + " a" + noBreak + "b":           "damaged",
		key + " " + key:                                   "two keys",
		key + " ana@laptop" + key + " ben@laptop":         "two keys",
		key + key + " ben@laptop":                         "two keys",
	} {
		if err := Check(line); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}

func TestOnlyKeysAreShown(t *testing.T) {
	lines := Lines("# a comment\r\n\n  " + key + " kept\r\nroot:secret\n")
	if got := Without(lines, []string{key + " kept"}); !slices.Equal(got, []string{"(a line that is not a key)"}) {
		t.Errorf("got %q", got)
	}
}

func TestOptionsThatSSHDRejects(t *testing.T) {
	for options, want := range map[string]string{
		`from="192.0.2.0/24,!*.test",No-PTY,command="echo \"a, b\"",restrict`:    "",
		`environment="A=1",environment="B=",expiry-time="203012312359Z"`:         "",
		`permitopen="[::1]:80",permitopen="db:*",permitlisten="8080",tunnel="0"`: "",
		`cert-authority,principals="a,b"`:                                        "",
		`from=192.0.2.1`:                                                         "double quotes",
		`command='/bin/true'`:                                                    "double quotes",
		`command`:                                                                "double quotes",
		`no-port-forwading`:                                                      "unknown option",
		`no-pty="yes"`:                                                           "has a value",
		`from="a"no-pty`:                                                         "text after",
		`from="a",from="b"`:                                                      "twice",
		`from="192.0.2.1/24"`:                                                    "this value",
		`expiry-time="2030-12-31"`:                                               "this value",
		`permitopen="db"`:                                                        "this value",
		`permitlisten="none"`:                                                    "permitlisten=",
		`environment="A"`:                                                        "this value",
		`principals="ana"`:                                                       "without cert-authority",
	} {
		if err := Check(options + " " + key); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", options, err, want)
		}
	}
}
