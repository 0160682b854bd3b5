package scope

import (
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
)

// ListGivenTokens returns the values of --var and --var-file whose names suggest a secret, such as api_token.
func ListGivenTokens(in *manifests.Inputs) []string { return redact.ListEnvironSecrets(listGiven(in)) }

// listGiven returns the values of --var and --var-file as NAME=VALUE.
func listGiven(in *manifests.Inputs) (pairs []string) {
	for _, v := range in.Vars {
		pairs = append(pairs, v.Key+"="+v.Text)
	}
	for _, file := range in.VarFiles {
		if file.Shared || file.IsSecret() { // an inventory's file, or a file whose values are declared secrets
			continue
		}
		parsed, _ := outside.Parse(file, entry.NewSink(file.Path)) // the loader reports a malformed file
		for name, value := range parsed.Pairs() {
			if !outside.IsVaultValue(value) {
				pairs = append(pairs, name.Value+"="+value.Value)
			}
		}
	}
	return pairs
}

// ListTokens returns the values of the environment, --var, --var-file and checks whose names suggest a secret. A later
// `settle undo` or `settle check` may lack these variables, so it cannot guess the values again.
func (p *Project) ListTokens() []string {
	return slices.Concat(redact.ListEnvironSecrets(os.Environ()), ListGivenTokens(&p.Source.Inputs), p.listCheckTokens())
}
