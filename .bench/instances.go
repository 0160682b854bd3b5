//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const writtenOut = "settle, written out"

const siteType = `description: an nginx site
vars:
  root: {type: string, required: true, pattern: '^/'}
  port: 80
resources:
  - package: [nginx: {}]
  - file: [conf: {path: "/etc/nginx/conf.d/${var.name}.conf", jinja: site.conf.j2, require: package#nginx, notify: service#nginx}]
  - service: [nginx: {refresh: reload}]
`

const siteConf = "server {\n  listen {{ port }};\n  server_name {{ name }};\n  root {{ root }};\n}\n"

// instances benchmarks loading n uses of a role. The baseline declares the equivalent resources directly: one package, one
// service and n templated files.
func instances(l *lab, n int) ([]program, error) {
	var written, typed strings.Builder
	written.WriteString("- package: [nginx: {}]\n- service: [nginx: {refresh: reload}]\n- file:\n")
	typed.WriteString("- site:\n")
	for i := range n {
		fmt.Fprintf(&written, "  - /etc/nginx/conf.d/site%d.conf: {jinja: types/site/site.conf.j2, with: {name: site%[1]d, root: /srv/site%[1]d, port: %d}, "+
			"require: package#nginx, notify: service#nginx}\n", i, 8000+i)
		fmt.Fprintf(&typed, "  - site%d: {root: /srv/site%[1]d, port: %d}\n", i, 8000+i)
	}
	if err := os.MkdirAll(filepath.Join(l.dir, "settle", fmt.Sprintf("instances-%d", n), "types", "site"), 0o700); err != nil {
		return nil, err
	}
	for name, text := range map[string]string{"type.yaml": siteType, "site.conf.j2": siteConf} {
		if _, err := l.write("settle", "instances", n, "types/site/"+name, text); err != nil {
			return nil, err
		}
	}
	var list []program
	for i, p := range [][2]string{{writtenOut, written.String()}, {settled, typed.String()}} {
		file, err := l.write("settle", "instances", n, fmt.Sprintf("settle%d.yaml", i), p[1])
		if err != nil {
			return nil, err
		}
		list = append(list, program{name: p[0], argv: []string{l.settle, "validate", "--strict", file}})
	}
	return list, nil
}
