//go:build unix

package main

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

const (
	inClear       = "settle, in clear text"
	vaultPassword = "benchmark"
)

// encryptVault encrypts text as ansible-vault does, and indents the result. Errors are ignored because the key sizes are
// fixed.
func encryptVault(text, indent string) string {
	salt, padding := []byte(rand.Text()), aes.BlockSize-len(text)%aes.BlockSize
	keys, _ := pbkdf2.Key(sha256.New, vaultPassword, salt, 10_000, 80)
	block, _ := aes.NewCipher(keys[:32])
	data := append([]byte(text), bytes.Repeat([]byte{byte(padding)}, padding)...)
	cipher.NewCTR(block, keys[64:]).XORKeyStream(data, data)
	mac := hmac.New(sha256.New, keys[32:64])
	_, _ = mac.Write(data)
	return fmt.Sprintf("%s$ANSIBLE_VAULT;1.1;AES256\n%[1]s%x\n", indent, fmt.Sprintf("%x\n%x\n%x", salt, mac.Sum(nil), data))
}

// vaultValues returns a benchmark that plans 50 hosts with n vault-encrypted variables, of which each host uses at most
// read. The baseline has the same secrets unencrypted. A local shell replaces ssh.
func vaultValues(isInline bool, read int) func(*lab, int) ([]program, error) {
	return func(l *lab, n int) (list []program, err error) {
		hosts := "50"
		if l.quick {
			hosts = "2"
		}
		var plain, inline, declared, template strings.Builder
		for i := range n {
			fmt.Fprintf(&plain, "key%d: value-%[1]d-of-the-vault\n", i)
			fmt.Fprintf(&inline, "key%d: !vault |\n%s", i, encryptVault(fmt.Sprintf("value-%d-of-the-vault", i), "  "))
			fmt.Fprintf(&declared, "  key%d: {secret: true, required: true}\n", i)
		}
		for i := range min(read, n) {
			fmt.Fprintf(&template, "{{ key%d }}\n", i)
		}
		kind, encrypted := "vault", encryptVault(plain.String(), "")
		if isInline {
			kind, encrypted = "vault-inline", inline.String()
		}
		for i, side := range [][2]string{{settled, encrypted}, {inClear, plain.String()}} {
			var file string
			for _, input := range [][2]string{
				{"hosts.ini", "[all]\nhost[1:" + hosts + "]\n"},
				{"group_vars/all.yml", side[1]},
				{"password", vaultPassword},
				{"keys.j2", template.String()},
				{"settle.yaml", "hosts: hosts.ini\nvars:\n" + declared.String() + "resources: [file: [/tmp/settle-bench-keys: {jinja: keys.j2, mode: \"0600\"}]]\n"},
			} {
				if file, err = l.write("settle", fmt.Sprint(kind, read, i), n, input[0], input[1]); err != nil {
					return nil, err
				}
			}
			argv := []string{
				"/usr/bin/env", "SETTLE_SSH=sh -c sh", "SETTLE_STATE_DIR=" + l.dir + "/" + kind + "-state",
				l.settle, "plan", "--vault-password-file", filepath.Join(filepath.Dir(file), "password"), file,
			}
			list = append(list, program{name: side[0], want: "host" + hosts, argv: argv})
		}
		list = l.andRelease(kind, list)
		for i, p := range list { // upload the settle binary first; the hosts share one copy
			list[i].prepare = sync.OnceValue(exec.CommandContext(context.Background(), p.argv[0], append(slices.Clone(p.argv[1:]), "--limit", "host1")...).Run)
		}
		return list, nil
	}
}
