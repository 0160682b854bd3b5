package project

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/typetable"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/resources"
)

// openState returns the identity of the state that a command finds for a manifest, "path" for its path, and "-" after a refusal.
func openState(t *testing.T, text string, o LoadOptions) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "settle.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	o.SupplyHosts = func(manifests.Source, *manifests.Inputs) *exit.Refusal { return nil }
	o.Shipped = typetable.Shipped{NewTable: resources.NewTable}
	l := Load(t.Context(), path, o)
	store, err := l.LocateState(t.TempDir())
	if l.Failure != nil || err != nil {
		return "-"
	}
	return strings.Replace(store.Identity, path, "path", 1)
}

func TestWhichStateACommandFinds(t *testing.T) {
	const syntaxError = "resources: [\n"
	t.Setenv("STAGE", "live")
	needs := []Need{NeedsResources, NeedsResourcesOrName, NeedsName, NeedsPlainName, NeedsNameLine}
	for _, c := range []struct {
		name, text string
		want       string // by need: forget, owed, history, status, undo
	}{
		{"a valid manifest", "name: shop\n", "shop shop shop shop shop"},
		{"without a name", "resources: []\n", "path path path path path"},
		{"a name with an expression", "name: ${env.STAGE}\n", "live live live live live"},
		{"a missing include", "name: shop\ninclude: lost.yaml\n", "- shop shop shop shop"},
		{"a wrong name", "name: [shop]\n", "- - - - -"},
		{"a wrong name in JSON", `{"name": ["shop"]}`, "- - - - -"},
		{"a refused edition", "edition: 2\nname: shop\n", "- shop shop shop shop"},
		{"a refused edition, and no name", "edition: 2\n", "- path path path path"},
		{"a syntax error", "name: shop\n" + syntaxError, "- - - shop shop"},
		{"a syntax error, and no name", syntaxError, "- - - path path"},
		{"a syntax error, and a name with an expression", "name: ${env.STAGE}\n" + syntaxError, "- - - - live"},
		{"a syntax error in the line after the name", "name: shop\n\tx: [\n", "- - - - shop"},
		{"a syntax error under hosts", "name: shop\nhosts: [\n", "- - - - shop"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var found []string
			for _, need := range needs {
				found = append(found, openState(t, c.text, LoadOptions{Needs: need}))
			}
			if got := strings.Join(found, " "); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestWithLocalBrokenHostsDoNotCount(t *testing.T) {
	if got := openState(t, "name: shop\nhosts: [\n", LoadOptions{Needs: NeedsPlainName, IsLocal: true}); got != "shop" {
		t.Errorf("got %s", got)
	}
}
