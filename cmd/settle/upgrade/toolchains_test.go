//go:build linux

package upgrade

import (
	"debug/buildinfo"
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/settle-cm/settle/model/shelltext"
)

var otherBuild = flag.String("other-build", "", "a settle that another Go version has built from the same sources")

// oddManifest has strings that JSON encoders may escape differently. The input files are not valid UTF-8.
const oddManifest = `edition: 3
name: odd
prune: true
vars: {version: one}
resources:
  - file:
      - "<é&>": {path: conf, content: "${var.version} \u2028 \ufffd \b\n"}
      - copy: {path: copy, source: input}
  - exec:
      - build: {provider: shell, command: cat input && echo built >>log, inputs: "input*", undo: skip}
      - reload:
          provider: shell
          command: cat input && test ! -e down && echo reloaded >>log
          refreshonly: true
          subscribe: "file#<é&>"
`

func TestBuildsOfTwoGoVersionsShareStateAndPlans(t *testing.T) {
	if *otherBuild == "" {
		t.Skip("needs -other-build FILE: .ci/nightly toolchains builds it and runs this test")
	}
	if info, err := buildinfo.ReadFile(*otherBuild); err != nil || info.GoVersion == runtime.Version() {
		t.Fatalf("%s is not a build of another Go version: %v", *otherBuild, err)
	}
	other := shelltext.Quote(*otherBuild)
	for _, pair := range [][2]string{{"settle", other}, {other, "settle"}} {
		writer, reader := pair[0], pair[1]
		s := site{T: t, dir: t.TempDir()}
		for name, text := range map[string]string{"settle.yaml": oddManifest, "input": "a\xffb\n", "input\xff": "", "down": ""} {
			if err := os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s.run(1, writer+" apply")
		s.run(0, reader+" history -o html")
		s.run(0, "rm down && "+reader+" apply")
		s.run(0, writer+" apply --detailed-exitcode")
		s.wantOutput("cat log", "built\nreloaded\n")

		s.run(0, "cp conf previous && echo edit >>input && "+writer+" plan --var version=two --out plan.json")
		s.run(0, reader+" apply --var version=two --plan plan.json")
		s.wantOutput("cat log", "built\nreloaded\nbuilt\nreloaded\n")

		s.run(0, writer+" undo --yes --force")
		s.run(1, reader+" apply --var version=two") // the change is on hold
		s.run(0, "cmp conf previous")
	}
}
