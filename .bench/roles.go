//go:build unix

package main

import (
	"fmt"
	"strings"
)

// roleDefaults returns n role defaults and a template that prints them all. Three in four use Jinja that refers to other
// variables.
func roleDefaults(n int) (defaults, template string) {
	var d, t strings.Builder
	for i := range n / 4 {
		fmt.Fprintf(&d, "name%d: part%[1]d\nhome%[1]d: \"/opt/{{ name%[1]d }}\"\nlog%[1]d: \"{{ home%[1]d }}/log\"\n", i)
		fmt.Fprintf(&d, "url%d: \"{{ 'https' if tls else 'http' }}://{{ name%[1]d | upper }}\"\n", i)
		fmt.Fprintf(&t, "{{ name%d }} {{ home%[1]d }} {{ log%[1]d }} {{ url%[1]d }}\n", i)
	}
	return d.String(), t.String()
}

// withRoleDefaults benchmarks loading n files whose template prints 200 role defaults. The baseline loads n files with
// literal content.
func withRoleDefaults(l *lab, n int) ([]program, error) {
	defaults, template := roleDefaults(200)
	for name, text := range map[string]string{"defaults.yml": defaults, "role.j2": "# {{ site }}\n" + template} {
		if _, err := l.write("settle", "defaults", n, name, text); err != nil {
			return nil, err
		}
	}
	const head = "vars: {tls: true}\nvars_from: {file: defaults.yml, ansible: true}\nresources:\n- file:\n"
	var plain, jinja strings.Builder
	for i := range n {
		fmt.Fprintf(&plain, "  - /srv/site%d.conf: {content: site%[1]d}\n", i)
		fmt.Fprintf(&jinja, "  - /srv/site%d.conf: {jinja: role.j2, with: {site: site%[1]d}}\n", i)
	}
	var list []program
	for i, p := range [][2]string{{"settle, plain content", plain.String()}, {settled, jinja.String()}} {
		file, err := l.write("settle", "defaults", n, fmt.Sprintf("settle%d.yaml", i), head+p[1])
		if err != nil {
			return nil, err
		}
		list = append(list, program{name: p[0], argv: []string{l.settle, "validate", "--strict", file}})
	}
	return list, nil
}
