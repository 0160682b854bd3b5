//go:build unix

package docs

import (
	"maps"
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

// The folder of the example pipelines, and the example for GitLab. Each other file there is a workflow for GitHub.
const (
	pipelineExamples = "manifests/examples/ci"
	gitlabExample    = pipelineExamples + "/gitlab.yml"
)

// readPipelines returns the text of each example pipeline by its path, seen from the repository's top.
func readPipelines(t *testing.T) map[string]string {
	t.Helper()
	texts := map[string]string{}
	for _, name := range listFiles(t, pipelineExamples+"/*") {
		texts[name] = readFile(t, top, name)
	}
	return texts
}

func readPagesAndPipelines(t *testing.T) map[string]string {
	t.Helper()
	texts := pages(t)
	maps.Copy(texts, readPipelines(t))
	return texts
}

func TestExamplePipelinesParseAndAreLinked(t *testing.T) {
	linked := map[string]bool{}
	for name, text := range pages(t) {
		for _, to := range listLinks(name, text) {
			linked[to.file] = true
		}
	}
	for name, text := range readPipelines(t) {
		if err := parses(yaml.NewDecoder(strings.NewReader(text)).Decode); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if !strings.HasPrefix(text, "# Save this file as .git") {
			t.Errorf("%s does not begin with the path at which to save it", name)
		}
		if !linked[name] {
			t.Errorf("no page links to %s", name)
		}
	}
}

// TestPipelinesUnderRunners runs only the example file, so each job for GitLab on a page has to be a part of that file.
func TestGitLabBlocksArePartsOfTheExample(t *testing.T) {
	example := readFile(t, top, gitlabExample)
	found := 0
	for name, text := range pages(t) {
		blocks, err := parsePage(text)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, b := range blocks {
			if _, isSyntaxOnly := b.mark("syntax only"); !isSyntaxOnly || !strings.Contains(b.text, "\n  script:") {
				continue
			}
			found++
			if !strings.Contains(example, "\n"+b.text) {
				t.Errorf("%s:%d: the block is not a part of %s", name, b.line, gitlabExample)
			}
		}
	}
	if found == 0 {
		t.Error("no page has a job for GitLab")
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
