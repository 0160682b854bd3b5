package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// cmd/settle/e2e/ssh applies the example to four machines, with -cluster.
func TestExampleClusterFollowsItsFacts(t *testing.T) {
	tier.RequireLong(t, "it loads the example for each host many times")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(top, "manifests", "examples", "cluster"))); err != nil {
		t.Fatal(err)
	}
	expect := func(command string, code int, texts ...string) {
		t.Helper()
		var out, said strings.Builder
		args := append(strings.Fields(command), "--var=database_password=open-sesame", filepath.Join(dir, "settle.yaml"))
		got := runProgram(args, strings.NewReader(""), &out, &said)
		for _, text := range texts {
			if got != code || !strings.Contains(out.String(), text) {
				t.Errorf("settle %s exits %d, want %d and %q:\n%s%s", command, got, code, text, &out, &said)
			}
		}
	}
	expect("validate --strict", 65, "ipv4 of web2 has not been gathered", "6 problems")
	const facts = `cluster:
  lb1: {ipv4: 10.0.0.1}
  web1: {ipv4: 10.0.0.2, ansible_default_ipv4: {address: 10.0.0.2}}
  web2: {ipv4: 10.0.0.3, ansible_default_ipv4: {address: 10.0.0.3}}
  db1: {ipv4: 10.0.0.4}
`
	if err := os.WriteFile(filepath.Join(dir, "hosts.facts.yaml"), []byte(facts), 0o644); err != nil {
		t.Fatal(err)
	}
	expect("validate --strict", 0, "valid")
	expect("render --as lb1", 0, "server web1 10.0.0.2:8080", "server web2 10.0.0.3:8080")
	expect("render --as web2", 0, "host=10.0.0.4", "SETTLE_AS=web2")
}
