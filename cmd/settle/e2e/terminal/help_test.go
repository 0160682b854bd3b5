package terminal

import "testing"

func TestHelpOnATerminal(t *testing.T) {
	t.Parallel()
	x := startTerminal(t, 80, t.TempDir())
	for _, step := range []struct{ typed, shown string }{
		{`PAGER='sed "s/^/paged /;q"' settle help glossary`, "paged # Glossary"},
		{`PAGER=missing settle help --search TrustedUserCAKeys`, "access-guide#the-last-admin"},
		{`echo '- fiel: []' | settle validate -`, "More: settle help troubleshooting#messages"},
		{`clear; echo '{checks: {a: {command: "false", patience: 0}}, resources: []}' >m.yaml; settle apply m.yaml`, "More: settle help undo-guide#checks"},
		{`clear; SETTLE_SSH=false settle apply m.yaml --ssh web1`, "More: settle help ssh"},
	} {
		x.types(step.typed)
		x.sees(step.shown)
	}
}
