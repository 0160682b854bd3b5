package engine

import (
	"strings"
	"testing"
)

func TestHidePrivateKeys(t *testing.T) {
	expand := strings.NewReplacer("|", "\n", "BEGIN", "-----BEGIN RSA PRIVATE KEY-----", "END", "-----END RSA PRIVATE KEY-----",
		"DATA", strings.Repeat("aB3/", 16), "HEX", strings.Repeat("0f", 32)).Replace
	for _, c := range []struct{ name, diff, want string }{
		{"a new key", "+BEGIN|+DATA|+aa==|+END|", "+BEGIN|+***|+***|+END|"},
		{"a replaced key", " BEGIN|-***|+DATA| END", " BEGIN|-***|+***| END"},
		{"a key in YAML, with CRLF", "+  BEGIN\r|+  DATA\r|+  END\r|+port: 1", "+  BEGIN\r|+***|+  END\r|+port: 1"},
		{"a key with headers", "+BEGIN|+Proc-Type: 4|+|+DATA", "+BEGIN|+Proc-Type: 4|+|+***"},
		{"the end of a key as context", "@@ -9 +9 @@| DATA| aa==| END|+port: 1", "@@ -9 +9 @@| ***| ***| END|+port: 1"},
		{"a certificate after the key", "+BEGIN|+DATA|+END|+certificate:|+DATA", "+BEGIN|+***|+END|+certificate:|+DATA"},
		{"a key in JSON", `+"key": "BEGIN\nDATA\naa==\nEND\n",`, `+"key": "BEGIN***END\n",`},
		{"a post-quantum age key", "+AGE-SECRET-KEY-PQ-HEX", "+AGE-SECRET-KEY-PQ-***"},
		{"age and WireGuard", "+AGE-SECRET-KEY-HEX|+PrivateKey = DATA|+PublicKey = DATA", "+AGE-SECRET-KEY-***|+PrivateKey = ***|+PublicKey = DATA"},
		{"a preshared key", "-PresharedKey=DATA", "-PresharedKey=***"},
		{"a script", "+if grep BEGIN a|+then|+exit 1", "+if grep BEGIN a|+then|+exit 1"},
		{"a seed, and a checksum", "--- /a.seed|+++ /dev/null|-HEX|--- /b|+++ /b|+HEX", "--- /a.seed|+++ /dev/null|-***|--- /b|+++ /b|+HEX"},
	} {
		if got := hidePrivateKeys(expand(c.diff)); got != expand(c.want) {
			t.Errorf("%s:\n%s", c.name, got)
		}
	}
}
