package probe

import (
	"fmt"
	"strings"
	"testing"
)

// TestAccess in cmd/settle/e2e/ssh asks the real programs. These tables have what they print on other systems.

func TestOptionsInTheTitleOfSSHD(t *testing.T) {
	for title, want := range map[string]string{
		"sshd: /usr/sbin/sshd -D [listener] 0 of 10-100 startups\x00":                      "[] true",
		"/usr/sbin/sshd\x00-D\x00-oCiphers=aes256-ctr\x00-f\x00/etc/second\x00":            `["-o" "Ciphers=aes256-ctr" "-f" "/etc/second"] true`,
		"sshd: /usr/sbin/sshd -D -4 -o AuthorizedKeysCommand /bin/keys %u [listener] 0 of": `["-4" "-o" "AuthorizedKeysCommand /bin/keys %u"] true`,
		"sshd: ana@pts/0": "[] false",
	} {
		options, isListener := parseTitle(title)
		if got := fmt.Sprintf("%q %t", options, isListener); got != want {
			t.Errorf("%q: got %s, want %s", title, got, want)
		}
	}
}

func TestUnitsOfSSHD(t *testing.T) {
	const idle = "Id=ssh.service LoadState=loaded ActiveState=inactive UnitFileState=disabled  "
	const socket = "Id=ssh.socket LoadState=loaded ActiveState=active UnitFileState=enabled Triggers=ssh.service Listen=[::]:22"
	for _, c := range []struct{ situation, shown, want string }{
		{"a socket serves both versions of IP", idle + socket, "true true [[::]:22 0.0.0.0:22]"},
		{"unless it says otherwise", idle + socket + " BindIPv6Only=ipv6-only", "true true [[::]:22]"},
		{"a socket cannot start a masked service", "Id=ssh.service LoadState=masked  " + socket, "true false []"},
		{"something else starts sshd", "Id=ssh.service LoadState=not-found", "false false []"},
	} {
		state := parseUnits(strings.ReplaceAll(c.shown, " ", "\n"))
		if got := fmt.Sprint(state.isKnown, state.isEnabled, state.sockets); got != c.want {
			t.Errorf("%s: got %s, want %s", c.situation, got, c.want)
		}
	}
}

func TestEachTableIsCopiedOnce(t *testing.T) {
	text, names, hasOthers := cutTables("# Table `filter' contains incompatible base-chains, use 'nft' tool to list them.\n*filter\nCOMMIT\n*nat\n-A X\nCOMMIT\n")
	if text != "*nat\n-A X\nCOMMIT\n" || fmt.Sprint(names) != "[nat]" || !hasOthers {
		t.Errorf("iptables copies %q as %q, and leaves others: %t", names, text, hasOthers)
	}
	got := cutRuleset("table ip nat {\n}\ntable inet firewalld { # progname firewalld\n\tflags owner,persist\n}\n", map[string]bool{"ip nat": true})
	if want := "table inet firewalld { # progname firewalld\n}\n"; got != want {
		t.Errorf("nft copies %q, want %q", got, want)
	}
}

func TestWhyALoginGetsNoShell(t *testing.T) {
	if enforcesSELinux() {
		t.Skip("with SELinux, the session is not tested")
	}
	const pam = "PAM: pam_open_session(): Module is unknown"
	for _, c := range []struct{ name, output, log, want string }{
		{"PAM opens no session", "Linux web1 6.1.0 SMP\n", "debug1: PAM: establishing credentials\r\n" + pam + "\r\n", pam},
		{"sudo fails", "sudo: a password is required\n", "debug1: PAM: establishing credentials\r\n", "sudo: a password is required"},
	} {
		err := new(visitor).judgeLogin(&visit{isInside: true, output: c.output, log: c.log})
		if !isRefusal(err) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
}
