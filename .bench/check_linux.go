package main

import (
	"errors"
	"fmt"
	"strings"
)

func checkCase() benchCase {
	return benchCase{"check-services", "running services: settle check", []int{20, 200}, checkServices}
}

func checkServices(l *lab, n int) ([]program, error) {
	b := l.newBox()
	if err := b.boot(); err != nil {
		return nil, err
	}
	var manifest strings.Builder
	manifest.WriteString("name: services\nresources:\n")
	for i := range n {
		fmt.Fprintf(&manifest, "  - service: [idle@%d: {steady: 0}]\n", i)
	}
	err := errors.Join(
		b.write("services.yaml", manifest.String()),
		b.shell(`printf '[Service]\nExecStart=/bin/sleep infinity\n' >/etc/systemd/system/idle@.service; /share/settle apply /share/services.yaml`))
	return []program{{name: settled, argv: []string{"/share/settle", "check", "--name", "services"}, want: fmt.Sprint(n, " questions"), on: b}}, err
}
