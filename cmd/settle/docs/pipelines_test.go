//go:build unix

package docs

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
)

// block returns the code block of a page that begins with a line.
func block(t *testing.T, page, first string) []byte {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(text), "```yaml\n"+first+"\n")
	body, _, closed := strings.Cut(rest, "```\n")
	if !found || !closed {
		t.Fatalf("%s has no block %q", page, first)
	}
	return []byte(body)
}

func decode(t *testing.T, text []byte, into any) {
	t.Helper()
	if err := yaml.Unmarshal(text, into); err != nil {
		t.Fatal(err)
	}
}

// What the rules for Prometheus look at has to be in the files.
func TestAlertsLookAtWhatIsThere(t *testing.T) {
	var rules struct {
		Groups []struct {
			Rules []struct{ Alert, Expr string }
		}
	}
	decode(t, block(t, "servers/unattended.md", "# rules for Prometheus"), &rules)
	file := string(render.Metrics([]model.Report{{Mode: "plan", Manifest: "/etc/settle/site.yaml"}}, render.Options{}))
	metric := regexp.MustCompile(`settle_[a-z_]+`)
	n := 0
	for _, rule := range rules.Groups[0].Rules {
		for _, name := range metric.FindAllString(rule.Expr, -1) {
			n++
			if !strings.Contains(file, "# TYPE "+name+" gauge\n") {
				t.Errorf("%s looks at %s, which is not written", rule.Alert, name)
			}
		}
	}
	if n < 3 {
		t.Errorf("only %d metrics are looked at", n)
	}
}
