package main

import (
	"context"
	"os"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/providers/facts"
)

// declaredByOthers returns a function that reports whether any of several manifests declares
// a variable: a value is given to all of them, and need not fit each. The files are
// read again only when a manifest does not know a variable.
func (a *app) declaredByOthers(ctx context.Context, paths []string) func(variable string) bool {
	if len(paths) < 2 {
		return nil
	}
	declared := sync.OnceValue(func() map[string]bool {
		names := map[string]bool{}
		for _, path := range paths {
			if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
				continue // a pipe was read to its end
			}
			if src, _, err := argfiles.ReadManifest(ctx, path, a.in); err == nil {
				for _, name := range manifests.Variables(src) {
					names[name] = true
				}
			}
		}
		return names
	})
	return func(variable string) bool { return declared()[variable] }
}

// inputs reads the values that the flags name, for these manifests.
func (a *app) inputs(ctx context.Context, f valueFlags, paths ...string) project.Values {
	in := project.Values{Inputs: manifests.Inputs{Vars: convertGiven(f.Var), Facts: convertGiven(f.Fact), Host: a.host, Elsewhere: a.declaredByOthers(ctx, paths)}}
	in.AnsibleFact = func(name string) any { return facts.ForAnsible(ctx, name) }
	in.AnsibleManaged = operator.FindManaged
	in.Inventory = sync.OnceValue(operator.FleetInventory)
	in.Vault, in.Refused = a.openVault(ctx, f.vaultFlags, paths)
	keys := encrypted.NewKeys(encrypted.Options{Files: f.Identity, Ask: true, Vault: in.Vault})
	in.Keys, in.Decrypt = keys, func(_ string, data []byte) ([]byte, error) { return keys.Decrypt(data) }
	in.Identities = f.Identity
	dashes := 0
	for _, path := range slices.Concat(paths, f.files()) {
		if path == "-" {
			dashes++
		}
	}
	if dashes > 1 {
		in.Refused = exit.Refuse(exit.Usage, "- is named twice: standard input can be read once")
		return in
	}
	for _, path := range f.VarFile {
		in.VarFiles = append(in.VarFiles, a.valueFile(ctx, &in, "--var-file", hosts.PreferAge(path)))
	}
	for _, path := range f.FactsFile {
		in.FactFiles = append(in.FactFiles, a.valueFile(ctx, &in, "--facts-file", path))
	}
	a.caller.supplyValues(&in)
	a.environSecrets.Add(scope.ListGivenTokens(&in.Inputs)...)
	return in
}

func (a *app) valueFile(ctx context.Context, in *project.Values, flag, path string) manifests.ValueFile {
	text, err := argfiles.ReadFile(ctx, path, a.in)
	if err != nil && in.Refused == nil {
		in.Refused = exit.Refuse(exit.Unreadable, "%s %s: %w", flag, path, argfiles.ExplainError(err, ": name a file that is there"))
	}
	if path != "-" {
		in.Files = append(in.Files, path)
	}
	return manifests.ValueFile{Path: path, Bytes: text}
}
