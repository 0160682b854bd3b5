package manifests_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
)

// A problem that only the missing facts cause would keep a manifest from every host.
func TestValidManifestsLoadWithoutFacts(t *testing.T) {
	t.Parallel()
	var paths []string
	for _, pattern := range []string{"examples/*.yaml", "examples/*/settle.yaml", "../testdata/manifests/ok/*.yaml"} {
		found, _ := filepath.Glob(pattern) // the patterns are valid
		paths = append(paths, found...)
	}
	incomplete := 0
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		src := source(string(text))
		src.Dir, _ = filepath.Abs(filepath.Dir(path))
		src.Include, src.Environ = os.ReadFile, []string{"HOME=/home/you", "USER=you", "PATH=/bin"}
		src.Host = func() (map[string]any, error) {
			return map[string]any{"os": "linux", "family": "debian", "distribution": "debian", "version": "12", "hostname": "web1", "fqdn": "web1.example.com", "arch": "amd64", "cpus": 2, "memory_mb": 1024}, nil
		}
		if manifests.Read(src, types()).Manifest == nil {
			continue // it needs values
		}
		src.Foreign, src.Host, src.Environ = true, nil, nil
		r := manifests.Read(src, types())
		if r.Manifest == nil {
			t.Errorf("%s: %v", path, r.Problems)
		}
		if r.Incomplete {
			incomplete++
		}
	}
	if incomplete < 4 {
		t.Errorf("only %d of %d manifests depend on the machine", incomplete, len(paths))
	}
}

func TestForeignFindsOnlyProblemsOfEveryMachine(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`- file: [a: {path: "${env.DIR}/a", content: "${host.os}", mode: "${env.MODE}"}]`:                            "",
		`- exec: [a: {command: "${env.X}", when: "int(env.N) > 1"}, b: {command: "x ${int(env.N) + host.cpus}"}]`:    "",
		`- exec: ["${host.hostname}": {command: x}, b: {command: x, require: "exec#web1"}]`:                          "",
		`- exec: ["a${each.key}": {command: x, for_each: "${host.interfaces}"}, b: {command: x, require: exec#alo}]`: "",
		`{name: "a-${host.hostname}", parallel: "${host.cpus}", resources: [exec: [a: {command: x}]]}`:               "",
		`{vars: {a: {required: true}}, hierarchy: ["${host.family}"], overrides: {debian: {a: 1}}, resources: []}`:   "",
		`{ccm: {resources: [exec: [a: {command: "{{ lookup('environ.X') }}"}]]}}`:                                    "",
		`{vars: {a: {required: true}}, resources: [exec: [a: {command: "x ${host.os}"}]]}`:                           "is required",
		`- exec: [a: {command: "x ${host.os} ${var.a}"}]`:                                                            `no variable "a"`,
		`- exec: [a: {command: "x ${host.oss}"}]`:                                                                    `no fact is called "oss"`,
		`- exec: [a: {command: x, when: "host.os == 'linux'", cwdd: /}]`:                                             `did you mean "cwd"`,
	} {
		src := source(text)
		src.Foreign = true
		if got := manifests.Read(src, types()).Problems.Error(); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s\nhas %q, want %q", text, got, want)
		}
	}
}
