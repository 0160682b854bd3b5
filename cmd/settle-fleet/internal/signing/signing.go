// Package signing has ssh-keygen sign texts. settle-fleet never reads a private key.
package signing

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Sign returns the armoured signature that ssh-keygen makes over a text with the
// key in a file. The file may hold a public key whose private key an ssh-agent has.
func Sign(ctx context.Context, key, namespace string, text []byte) (string, error) {
	// With the text on its standard input, ssh-keygen would not ask for a passphrase on the terminal.
	dir, err := os.MkdirTemp("", "settle-fleet-*")
	if err != nil {
		return "", fmt.Errorf("sign: %w", err)
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "text")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return "", fmt.Errorf("sign: %w", err)
	}
	cmd := exec.CommandContext(ctx, "ssh-keygen", "-q", "-Y", "sign", "-f", key, "-n", namespace, file)
	var complaints bytes.Buffer
	cmd.Stdin, cmd.Stderr = os.Stdin, &complaints
	err = cmd.Run()
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return "", errors.New("sign: ssh-keygen is not installed: install openssh-client")
	case err != nil:
		return "", fmt.Errorf("sign with %s: %s", key, cmp.Or(strings.TrimSpace(complaints.String()), err.Error()))
	}
	armour, err := os.ReadFile(file + ".sig")
	if err != nil {
		return "", fmt.Errorf("sign with %s: %w", key, err)
	}
	return string(armour), nil
}
