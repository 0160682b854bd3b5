package systemd

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestNeedsOfAUnit(t *testing.T) {
	const start = "[Service]\nExecStart=/app\n"
	type files = map[string]string
	for _, c := range []struct {
		name, unit string
		files      files
		want       string
	}{
		{"an environment file", "x.service", files{"x.service": start + "EnvironmentFile = /env\r\n"}, "/app /env"},
		{"arguments keep nothing", "x.service", files{"x.service": start + "ExecStop=+/stop \\\n /argument"}, "/app /stop"},
		{"optional entries keep nothing", "x.service", files{"x.service": start + "EnvironmentFile=-/env\nExecStartPre=-/pre"}, "/app"},
		{"the main program is never optional", "x.service", files{"x.service": "[Service]\nExecStart=-/app"}, "/app"},
		{"a quoted program", "x.service", files{"x.service": start + `ExecReload="/re load" now`}, "/app /re load"},
		{"a drop-in replaces the program", "x.service", files{"x.service": start, "x.service.d/a.conf": "[Service]\nExecStart=\nExecStart=/new"}, "/new"},
		{"a pruned drop-in keeps nothing", "x.service", files{"x.service": start, "x.service.d/pruned.conf": "[Service]\nEnvironmentFile=/env"}, "/app"},
		{"a unit's only file stays, and counts", "pruned.service", files{"pruned.service": start}, "/app"},
		{"the last account", "x.service", files{"x.service": start + "User=a\nUser=b\nGroup=c\nSupplementaryGroups=d e"}, "/app b c d e"},
		{"an instance", "x@a.service", files{"x@.service": start + "EnvironmentFile=/%p/%i.env"}, "/app /x/a.env"},
		{"systemd knows the other specifiers", "x.service", files{"x.service": "[Service]\nExecStart=%h/app"}, "/loaded"},
		{"a generated unit has no file", "x.service", nil, "/loaded"},
		{"a timer needs its job", "x.timer", files{"x.timer": "[Timer]\nUnit=y.service", "y.service": start}, "/app /etc/init.d/y"},
	} {
		coming := unitFiles{Foreseen: map[string]model.Outcome{}, IsPruned: func(path string) bool { return strings.Contains(path, "pruned") }}
		for name, text := range c.files {
			coming.Foreseen["/etc/systemd/system/"+name] = model.Outcome{Content: func() (string, error) { return text, nil }}
		}
		var paths []string
		for _, o := range coming.listNeeded(c.unit, "{ path=/loaded ; }") {
			paths = append(paths, o.Name)
		}
		slices.Sort(paths)
		if got := strings.Join(paths, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
