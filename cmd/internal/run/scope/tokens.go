package scope

import (
	"os"
	"slices"
	"strings"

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

// ListGiven returns the values of SETTLE_VAR_NAME, --var and --var-file as NAME=VALUE, sorted. It also has the name of each
// such file, which stands for its nested and encrypted values.
func (p *Project) ListGiven() []string {
	given := listGiven(&p.Source.Inputs)
	for _, variable := range p.Source.Environ {
		if pair, isGiven := strings.CutPrefix(variable, "SETTLE_VAR_"); isGiven {
			given = append(given, pair)
		}
	}
	for _, file := range p.Source.VarFiles {
		if !file.Shared {
			given = append(given, file.Path)
		}
	}
	slices.Sort(given)
	return given
}
