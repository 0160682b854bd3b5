//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const (
	guidesManifest = ".bench/guides/settle.yaml"
	guidesRoles    = "baseline postgres app site backup monitor wireguard pull"
)

// validateGuides benchmarks `settle validate` on the user guides' project with n hosts. Each settle version uses the roles
// it ships.
func validateGuides(l *lab, n int) ([]program, error) {
	files, err := l.describeGuides(n)
	if err != nil {
		return nil, err
	}
	var list []program
	for _, version := range []struct{ name, folder, path string }{{released, "released", l.last}, {settled, "settle", l.settle}} {
		var file string
		for name, text := range files {
			if file, err = l.write(version.folder, "guides", n, name, text); err != nil {
				return nil, err
			}
		}
		dir := filepath.Dir(file)
		const script = `ssh-keygen -qN '' -t ed25519 -f ana && "$0" type add ` + guidesRoles
		path, err := filepath.Abs(version.path)
		if err := errors.Join(err, build(exec.CommandContext(context.Background(), "sh", "-c", script, path), dir)); err != nil {
			return nil, err
		}
		list = append(list, program{name: version.name, argv: []string{path, "validate", filepath.Join(dir, "settle.yaml")}, want: "valid"})
	}
	return list, nil
}

// describeGuides returns the files of the user guides' project by name, with gathered facts for n hosts.
func (l *lab) describeGuides(n int) (map[string]string, error) {
	manifest, err := os.ReadFile(filepath.Join(l.root, guidesManifest))
	var hosts, addresses, facts []string
	for i := 1; i <= n; i++ {
		hosts = append(hosts, fmt.Sprintf("web%d", i))
		addresses = append(addresses, fmt.Sprintf("web%d: 10.8.0.%[1]d", i))
		facts = append(facts, fmt.Sprintf(`web%d: {ipv4: 192.0.2.%d, "wireguard#wg0/public_key": "%042dA="}`, i, i, i))
	}
	files := map[string]string{
		"settle.yaml": strings.Replace(string(manifest), addresses[0], strings.Join(addresses, ", "), 1),
		"hosts.yaml":  "hosts: [" + strings.Join(hosts, ", ") + "]\n",
	}
	if n > 1 { // a single host reads no facts from other hosts
		files["hosts.facts.yaml"] = "server: {" + strings.Join(facts, ", ") + "}\n"
	}
	return files, err
}
