//go:build unix

package main

import (
	"errors"
	"fmt"
	"strings"
	"sync"
)

// siteTemplate returns a 50-line Jinja template with typical loops, conditions and filters.
func siteTemplate() string {
	const location = `{% if site.tls | default(false) and workers > 1 %}
  listen {{ port + 363 }} ssl; # {{ site.name | upper }}
{% else %}
  listen {{ port }};
{% endif %}
  server_name {{ ([site.name] + aliases) | join(' ') }};
{% for backend in backends if backend.weight > 0 %}
  server {{ backend.host | regex_replace('\\.lan$', '') }} weight={{ backend.weight }}{{ ';' if loop.last else ',' }}
{% endfor %}
  root /srv/{{ site.name | replace('.', '_') }};
`
	return strings.Repeat(location, 5)
}

// templated benchmarks loading n files from one Jinja template. The baseline loads n files with literal content.
func templated(l *lab, n int) ([]program, error) {
	head := "vars:\n  port: 80\n  workers: 4\n  aliases: [a.example, b.example]\n" +
		"  backends: [{host: one.lan, weight: 1}, {host: two.lan, weight: 2}, {host: old.lan, weight: 0}]\nresources:\n- file:\n"
	var plain, jinja strings.Builder
	for i := range n {
		fmt.Fprintf(&plain, "  - /srv/site%d.conf: {content: site%[1]d.example}\n", i)
		fmt.Fprintf(&jinja, "  - /srv/site%d.conf: {jinja: site.j2, with: {site: {name: site%[1]d.example, tls: %t}}}\n", i, i%2 == 0)
	}
	if _, err := l.write("settle", "jinja", n, "site.j2", siteTemplate()); err != nil {
		return nil, err
	}
	var list []program
	for i, p := range [][2]string{{"settle, plain content", plain.String()}, {settled, jinja.String()}} {
		file, err := l.write("settle", "jinja", n, fmt.Sprintf("settle%d.yaml", i), head+p[1])
		if err != nil {
			return nil, err
		}
		list = append(list, program{name: p[0], argv: []string{l.settle, "validate", "--strict", file}})
	}
	return list, nil
}

const withEachValue = "settle, each.value"

// mapLookups benchmarks loading n templates, each of which looks up its site in one map of n sites. In the baseline,
// each template gets its site from the loop.
func mapLookups(l *lab, n int) (list []program, _ error) {
	const head = `ansible: "2.19"
vars: {sites: {default: {}}}
vars_from: sites.yaml
resources:
- file:
  - ${each.key}: {for_each: "${var.sites}", path: "${each.key}.conf", jinja: site.j2, with: {site: "${each.%s}"}}
`
	last := fmt.Sprintf("listen %d;", 8000+n-1)
	var sites strings.Builder
	for i := range n {
		fmt.Fprintf(&sites, "  s%d: {port: %d, host: s%[1]d.example.org}\n", i, 8000+i)
	}
	for _, p := range []struct{ name, field, site string }{
		{withEachValue, "value", "site"},
		{settled, "key", "sites[site]"},
	} {
		dir := "lookups-" + p.field
		_, noSites := l.write("settle", dir, n, "sites.yaml", "sites:\n"+sites.String())
		_, noTemplate := l.write("settle", dir, n, "site.j2", "listen {{ "+p.site+".port }};\n")
		file, err := l.write("settle", dir, n, "settle.yaml", fmt.Sprintf(head, p.field))
		if err := errors.Join(noSites, noTemplate, err); err != nil {
			return nil, err
		}
		list = append(list, program{
			name: p.name, argv: []string{l.settle, "validate", file}, want: fmt.Sprintf("valid: %d resources", n),
			verify: sync.OnceValue(l.expect(last, l.settle, "plan", "-v", "--no-state", file)),
		})
	}
	return list, nil
}
