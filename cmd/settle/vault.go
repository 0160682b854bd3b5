package main

import (
	"cmp"
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
)

// vaultFlags supply the ansible-vault passwords.
type vaultFlags struct {
	VaultPasswordFile []string `sep:"none" placeholder:"FILE" help:"A file with a password of ansible-vault, or a program that prints it. Default: ANSIBLE_VAULT_PASSWORD_FILE, and ansible.cfg. Repeatable."`
	VaultID           []string `name:"vault-id" sep:"none" placeholder:"ID@FILE" help:"The password file or program for one vault id; ID@prompt asks. Repeatable."`
	AskVaultPass      bool     `help:"Ask once for the password of ansible-vault. Without a terminal, read it from standard input; with --ask-sudo, the password of sudo is the second line."`
}

// openVault reads the ansible-vault passwords that the flags name. paths is the manifest followed by the --hosts files.
func (a *app) openVault(ctx context.Context, f vaultFlags, paths []string) (*vault.Passwords, *exit.Refusal) {
	o := vault.Options{Given: slices.Clone(f.VaultID), CanAsk: a.canAsk}
	for _, path := range f.VaultPasswordFile {
		o.Given = append(o.Given, "@"+path)
	}
	if f.AskVaultPass {
		o.Given = append(o.Given, vault.Prompt)
	}
	o.Ask = func(question string) (string, error) { return a.err.AskPassword(ctx, a.in, question) }
	o.Defaults = func() vault.Defaults {
		paths := defaultToSettleYAML(paths)
		return operator.FindVaultPasswords(cmp.Or(paths[0], argfiles.DefaultManifest), paths[1:])
	}
	passwords, err := vault.New(ctx, o)
	if err != nil {
		return passwords, exit.Refuse(exit.Unreadable, "%w", err).See("secrets#ansible-vault")
	}
	return passwords, nil
}
