package encrypted_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// Without --identity, root decrypts with the machine's host key, and a user with the user's own.
func TestDefaultKeys(t *testing.T) {
	m := machine.StartWithSettle(t)
	m.Write(t, "settle.yaml", "vars: {word: {type: string}}\nvars_from: s.age\nresources: [file: [a: {path: out/a, content: '${var.word}'}]]\n")
	out := m.Shell(t, `
mkdir -p /etc/ssh /srv/site/out /srv/root
rm -f /etc/ssh/ssh_host_*
export HOME=/srv/root
cd /srv/site
install -m 644 /share/settle.yaml .
install /share/settle /usr/bin/settle
ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
useradd -m settle-reader
runuser -l settle-reader -c "ssh-keygen -q -t rsa -b 2048 -N '' -f ~/.ssh/id_rsa"
cp /etc/ssh/ssh_host_ed25519_key.pub .recipients
echo 'word: correct-horse' | EDITOR=tee settle secret edit s.age >/dev/null
settle apply -q
echo "root wrote $(cat out/a)"
runuser -l settle-reader -c 'settle render /srv/site/settle.yaml' 2>&1 || true
cat ~settle-reader/.ssh/id_rsa.pub >>.recipients
settle secret rekey
runuser -l settle-reader -c 'settle render /srv/site/settle.yaml'`)
	for _, want := range []string{"root wrote correct-horse", "tried /home/settle-reader/.ssh/id_ed25519 (missing), /home/settle-reader/.ssh/id_rsa;", "${redacted.***}"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in:\n%s", want, out)
		}
	}
}
