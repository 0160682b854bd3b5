//go:build unix

package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/testdata/tier"
)

// Every example of a helper passes `settle helper test`, and provisions the server
// once: the same reply changes nothing.
func TestExampleHelpers(t *testing.T) {
	tier.RequireLong(t, "it starts three interpreters many times")
	preferRealPython(t)
	for name, interpreter := range map[string]string{"helper.sh": "sh", "helper.py": "python3", "helper.rb": "ruby"} {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath(interpreter); err != nil {
				t.Skipf("no %s here", interpreter)
			}
			dir := filepath.Join(t.TempDir(), "provision")
			if err := os.CopyFS(dir, os.DirFS(filepath.Join(top, "manifests", "examples", "provision"))); err != nil {
				t.Fatal(err)
			}
			text, err := os.ReadFile(filepath.Join(dir, "settle.yaml"))
			if err != nil {
				t.Fatal(err)
			}
			example := strings.Replace(string(text), "./helper.sh", "./"+name+"\n          timeout: 1m", 1)
			apply := func(manifest string) *model.Report {
				t.Helper()
				path := filepath.Join(dir, "site.yaml")
				if err := os.WriteFile(path, []byte(manifest), 0o644); err != nil {
					t.Fatal(err)
				}
				return report(t, "apply", "--state-dir", filepath.Join(dir, "state"), path)
			}
			for n, want := range []int{3, 0, 0} {
				if r := apply(example); r.ExitCode != 0 || r.Summary.Count[model.Changed] != want {
					t.Fatalf("apply %d changed %d, want %d: %+v", n+1, r.Summary.Count[model.Changed], want, r.Resources)
				}
			}
			conf, err := os.ReadFile(filepath.Join(dir, "work", "etc", "choria", "server.conf"))
			if err != nil || !strings.Contains(string(conf), "\nidentity = node1.example.net\n") {
				t.Errorf("the configuration is\n%s%v", conf, err)
			}
			checkCredentials(t, string(conf))
			t.Chdir(dir) // the helpers read the CA from there
			var out, log bytes.Buffer
			code := runProgram([]string{"helper", "test", "--helper", "./" + name, "--timeout", "1m"}, nil, &out, &log)
			if code != 0 || strings.Contains(out.String(), "note") || !regexp.MustCompile(`pki +apply\n`).Match(out.Bytes()) {
				t.Errorf("settle helper test exits %d\n%s%s", code, &out, &log)
			}
			if r := apply(strings.Replace(example, "features: [pki]", "", 1)); r.Resources[1].Status != model.Deferred {
				t.Errorf("without pki: %s: %s", r.Resources[1].Status, r.Resources[1].Reason)
			}
			if r := apply(strings.ReplaceAll(example, "node1.example.net", "old7.example.net")); r.ExitCode != 0 || r.Resources[1].Status != model.Shutdown {
				t.Errorf("one that is gone: exit %d, %s: %s", r.ExitCode, r.Resources[1].Status, r.Resources[1].Reason)
			}
			if r := apply(strings.ReplaceAll(example, "node1.example.net", "node1.example.com")); r.ExitCode != exit.Later || r.Resources[1].Status != model.Deferred {
				t.Errorf("one of another domain: exit %d, %s: %s", r.ExitCode, r.Resources[1].Status, r.Resources[1].Reason)
			}
		})
	}
}

// checkCredentials checks what Choria needs to start: a configuration that names a key, its certificate and their CA.
func checkCredentials(t *testing.T, conf string) {
	t.Helper()
	settings := map[string]string{}
	for line := range strings.Lines(conf) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " = ")
		settings[strings.TrimPrefix(key, "plugin.security.")] = value
	}
	pair, err := tls.LoadX509KeyPair(settings["file.certificate"], settings["file.key"])
	if err != nil || settings["provider"] != "file" {
		t.Fatalf("%v, with the configuration\n%s", err, conf)
	}
	ca, err := os.ReadFile(settings["file.ca"])
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: settings["identity"]}); err != nil {
		t.Error(err)
	}
}

// preferRealPython puts the directory of the Python program first in PATH. A version
// manager such as pyenv puts a shell script there, which makes each of the hundred
// calls of a helper ten times slower.
func preferRealPython(t *testing.T) {
	t.Helper()
	if program, err := exec.Command("python3", "-c", "import sys; print(sys.executable)").Output(); err == nil {
		t.Setenv("PATH", filepath.Dir(string(program))+string(os.PathListSeparator)+os.Getenv("PATH"))
	}
}
