//go:build unix

package programs_test

import (
	"cmp"
	"testing"

	"github.com/settle-cm/settle/model"
)

// The public keys for which KEY1 and KEY2 stand in a row.
const (
	key1 = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsU"
	key2 = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsV"
)

// withLoginKeys makes `thing` a type like authorized_key, whose own script needs root. The file DIR/keys has KEY1.
func withLoginKeys(steps func(*fixture)) func(*fixture) {
	return func(f *fixture) {
		f.vars = "{user: {default: no-such-user}, key: {type: list}, options: {type: list, compare: false}}"
		f.typeKeys = "x-settle-keys: login\nidentity: [user, key]\nprune: true"
		f.declared = cmp.Or(f.declared, "key: [KEY1]")
		f.get = `say "@key_file=DIR/keys"; ` + cmp.Or(f.get, "absent")
		f.write("keys", "KEY1 laptop\n")
		steps(f)
	}
}

// withHostKeys makes `thing` a type like known_host.
func withHostKeys(steps func(*fixture)) func(*fixture) {
	return func(f *fixture) {
		f.vars, f.typeKeys = "{host: {default: Git}, key: {type: list}}", "x-settle-keys: host\nidentity: [host, key]"
		f.get = cmp.Or(f.get, "absent")
		steps(f)
	}
}

func TestDecodeKeys(t *testing.T) {
	runRows(t, withLoginKeys(decode), []row{
		{name: "a login key", want: "Name: no-such-user SHA256: | .ssh/authorized_keys | IsLoginKey: true"},
		{name: "no key", declared: "key: []", want: "error: | it has no key"},
		{name: "the second key is invalid", declared: "key: [KEY1, nonsense]", want: "error: | key 2:"},
		{
			name:     "a blank between options",
			declared: "key: [KEY1], options: [restrict pty]",
			want:     "error: | options: sshd ignores a key with a blank",
		},
		{
			name: "ssh_keys manages the whole file",
			rest: "- user: [no-such-user: {home: /srv/x, ssh_keys: [KEY2]}]",
			want: "error: | thing#a | user#no-such-user",
		},
	})
	runRows(t, withHostKeys(decode), []row{
		{name: "a host key", declared: "key: [GIT KEY1]", want: "Name: git SHA256: | /etc/ssh/ssh_known_hosts"},
		{name: "a hashed name", declared: "key: ['|1|a|b KEY1']", want: "Name: git SHA256:"},
		{name: "the key of another host", declared: "key: [web KEY1]", want: `error: | the line is for "web"`},
		{name: "an unknown marker", declared: "key: ['@trusted git KEY1']", want: "error: | does not know the marker"},
		{name: "a host key with options", declared: "key: [git restrict KEY1]", want: "error: | takes no options"},
	})
}

func TestCompareKeys(t *testing.T) {
	runRows(t, withLoginKeys(checkAll), []row{
		{
			name:     "each key has its own record",
			declared: "key: [KEY1, KEY2]", get: "absent '@former=lines=KEY1' '@diff=+KEY2'",
			want: "Traces: seen | Traces: created | Diff: +key | Leaves.Name: DIR/keys", not: "+ssh-ed25519 | Causes.Property: key",
		},
		{
			name:     "a revocation names the comment",
			declared: "key: [KEY1], ensure: absent", get: "present '@diff=-KEY1 laptop'",
			want: `Reason: revokes "laptop" | Traces: gone`,
		},
		{
			name:     "a secret key is not recorded",
			declared: "key: [KEY1 hunter22, KEY2]",
			want:     "Traces: created", not: "AAAA",
		},
		{
			name:   "a shared key has other options",
			others: "b: {key: [KEY1, KEY2], options: [restrict]}",
			want:   "error: thing#b declares the key | with other options",
		},
		{name: "two keys of one account", others: "b: {key: [KEY2]}", want: "Action: create"},
	})
	runRows(t, withHostKeys(checkAll), []row{
		{
			name:     "two host keys would replace each other",
			declared: "key: [KEY1]", others: "b: {key: [KEY2]}",
			want: "error: thing#b declares another key of the same type",
		},
		{name: "a line names several hosts", declared: "key: ['git,web KEY1']", want: "only Git gets the key"},
		{
			name:     "the salt of a hashed name is not shown",
			declared: "key: [KEY1]", get: "absent '@diff=+|1|salt|b KEY1'",
			want: "(hashed name)", not: "|salt|",
		},
	})
}

func TestPlanForeseesTheKeyFile(t *testing.T) {
	runRows(t, withLoginKeys(func(f *fixture) {
		f.load()
		d, err := f.loaded[0].Spec.Check(f.t.Context(), plan)
		f.must(err)
		content, err := d.Leaves[0].Content()
		f.note("content", content, err)
	}), []row{
		{
			name:     "a key is added",
			declared: "key: [KEY2]", get: "absent '@diff=+KEY2'", want: key1 + " laptop\n" + key2,
		},
		{
			name: "a line is replaced",
			get:  "present @drift=comment '@diff=-KEY1 laptop' '@diff=+KEY1 desk'",
			want: "content: " + key1 + " desk",
		},
	})
}

func TestPruneKeys(t *testing.T) {
	const found = "present '@diff=-KEY1 laptop'"
	runRows(t, withLoginKeys(prune), []row{
		{name: "a key is revoked", get: found, want: "Closes: true | suggested: a- | calls: [get;remove;get]"},
		{
			name:     "a secret key is found by its fingerprint",
			declared: "key: [KEY1 hunter22]", get: found, set: `say "$SETTLE_PROP_key"`,
			want: "suggested: [ | streamed: " + key1 + " laptop",
		},
		{name: "a secret key is gone", declared: "key: [KEY2 hunter22]", get: found, want: "calls: [get]"},
		{name: "a refusal is unmet", get: "say @refuse=symlink @gate=", want: "Unmet: the key is not revoked"},
		{
			name:     "a refusal for a secret key",
			declared: "key: [KEY1 hunter22]", get: "say @refuse=symlink",
			want: "Unmet: the key is not revoked: symlink",
		},
		{
			name: "a file resource manages the file",
			get:  found, rest: "- file: ['DIR/keys': {content: KEY1}]",
			want: "Keep: file#DIR/keys has taken it over",
		},
		{
			name: "a line resource declares another key",
			get:  found, rest: "- line: [other: {path: 'DIR/keys', line: KEY2}]",
			want: "Action: remove",
		},
		{
			name: "a user resource manages the keys",
			get:  found, ask: model.Ask{
				Lookups: model.Lookups{Owner: func(model.Object) string { return "user#no-such-user" }},
			},
			want: "calls: []",
		},
	})
}
