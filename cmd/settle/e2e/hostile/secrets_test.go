//go:build unix

package hostile

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// leaking prints each kind of secret. The token contains the declared secret.
const leaking = `name: leaking
secrets: [LOGIN, ACCOUNT]
checks:
  site: {provider: shell, command: echo marker $LOGIN $NPM_TOKEN $FIELD; false, patience: 0}
resources:
  - file:
      - npmrc: {path: npmrc, content: "marker ${env.NPM_TOKEN}\n", description: "marker ${env.NPM_TOKEN}"}
  - exec:
      - publish:
          provider: shell
          command: echo "::add-mask::$SESSION"; echo marker $LOGIN $SESSION $NPM_TOKEN $FIELD; false
          undo: echo marker ${env.NPM_TOKEN}; false
`

// The formats come from each command's help, so a new format is tested too.
func TestEachFormatOfEachCommandHidesSecrets(t *testing.T) {
	t.Parallel()
	formatName := regexp.MustCompile(`(?:: |, | or )([a-z]+)`)
	for _, c := range []struct {
		before, command string
		hasMarker       bool // one of its formats has a text with the secrets
	}{
		{"", "validate", false},
		{"", "list", true},
		{"", "render", true},
		{"", "plan -v", true},
		{"", "apply -v", true},
		{"", "apply --stream", true},
		{"", "apply --ci gitlab", true},
		{"", "apply --report html=1.out --report markdown=2.out --report junit=3.out --report metrics=4.out", true},
		{"apply", "show -v", true},
		{"apply", "history -v", true},
		{"apply", "status", true},
		{"apply", "check", true},
		{"apply", "graph --run last", true},
		{"apply", "owed", false},
		{"apply", "undo --dry-run -v", false}, // an undo hides the whole command if its run had secrets
		{"apply", "undo --yes", false},
	} {
		t.Run(c.command, func(t *testing.T) {
			t.Parallel()
			_, help, _ := strings.Cut(runLeaking(t, "", c.command+" --help"), "--output=FORMAT")
			help, _, _ = strings.Cut(strings.Join(strings.Fields(help), " "), ".")
			formats, hasMarker := formatName.FindAllStringSubmatch(help, -1), false
			for _, match := range formats {
				out := runLeaking(t, c.before, c.command+" -o "+match[1])
				hasMarker = hasMarker || strings.Contains(out, "marker")
				secrets := []string{"dec1ared", "ma5ked", "f1e1d", "t0ken"}
				for line := range strings.Lines(out) {
					if slices.ContainsFunc(secrets, func(s string) bool { return strings.Contains(line, s) }) {
						t.Errorf("%s shows a secret: %s", match[1], line)
					}
				}
			}
			if len(formats) < 2 || hasMarker != c.hasMarker {
				t.Errorf("the formats are %q; one has the marker: %v", formats, hasMarker)
			}
		})
	}
}

// runLeaking runs two settle commands in a new directory, and returns the output and the report files of the second.
func runLeaking(t *testing.T, before, command string) string {
	t.Helper()
	script := "settle " + command + "; cat *.out 2>/dev/null; true"
	if before != "" {
		script = "settle " + before + " >/dev/null 2>&1; " + script
	}
	cmd := exec.Command("sh", "-c", script)
	cmd.Dir = t.TempDir()
	cmd.Env = append(os.Environ(), "SETTLE_STATE_DIR="+filepath.Join(cmd.Dir, "state"),
		"LOGIN=dec1ared", "SESSION=ma5ked", "NPM_TOKEN=dec1ared:t0ken", "FIELD=f1e1d", `ACCOUNT={"password": "f1e1d"}`)
	if err := os.WriteFile(filepath.Join(cmd.Dir, "settle.yaml"), []byte(leaking), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out)
}
