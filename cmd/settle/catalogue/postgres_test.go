//go:build linux

package catalogue_test

import (
	"strings"
	"testing"
)

// tunePostgres applies the example of databases.md with other settings.
func (w web) tunePostgres(t *testing.T) {
	t.Helper()
	version := strings.TrimSpace(w.Shell(t, "ls /etc/postgresql"))
	example := strings.NewReplacer("/17/", "/"+version+"/", "@17", "@"+version).Replace(readExample(t, "databases.md", "## Settings"))
	declare := func(replacements ...string) {
		w.save(t, "settle.yaml", "edition: 3\nname: web\nprune: true\nresources:\n  - postgres: [tuned: {password: long-enough}]\n"+
			strings.NewReplacer(replacements...).Replace(example))
	}
	const valid = "work_mem = 8MB"
	file := "/etc/postgresql/" + version + "/main/conf.d/tuning.conf"
	restart := "systemctl restart postgresql@" + version + "-main; "
	declare()
	w.expect(t, "settle apply --strict; settle check", 0)

	for _, c := range []struct{ setting, want string }{
		{"work_mem = 16mb", `invalid value for parameter "work_mem": "16mb"`},
		{"work_mem = 16 MB", "work_mem: syntax error in file"},
		{"work_men = 16MB", `unrecognized configuration parameter "work_men"`},
		{"shared_buffers = 64mb", `invalid value for parameter "shared_buffers"`},
	} {
		declare(valid, c.setting)
		w.expect(t, "settle apply || cat "+file, 0, c.want, "admits passes again", "\n"+valid+"\n")
	}

	t.Log("a valid setting that needs a restart is an alert, until it becomes invalid")
	declare(valid, "shared_preload_libraries = auto_explain")
	w.expect(t, "settle apply --strict", 0)
	w.expect(t, "settle check", 1, "1 fault", "alert:postgres#tuned/settings", "shared_preload_libraries in "+file+":1; restart PostgreSQL")
	w.expect(t, "echo 'max_connections = many' >>"+file+"; settle check", 1, "1 fault", "check:postgres#tuned/admits", "max_connections", "!restart")
	w.expect(t, "settle apply; "+restart+"settle check", 0)

	t.Log("the setting of an extension")
	declare(valid, `shared_preload_libraries = auto_explain\nauto_explain.log_analyze = maybe`)
	w.expect(t, "settle apply", 1, "auto_explain.log_analyze = 'maybe' is invalid", "admits passes again")

	declare()
	w.expect(t, "settle apply; settle check", 1, "removal of a setting", "shared_preload_libraries")
	w.expect(t, restart+"settle check", 0)

	t.Log("the run restarts the server, which then stays down")
	declare(valid, "work_mem = 32mb", "notify: service#postgresql@"+version+"-main", "notify: exec#restart")
	w.expect(t, "echo '  - exec: [restart: {command: "+strings.TrimSuffix(restart, "; ")+", refreshonly: true, undo: again}]' >>settle.yaml; settle apply", 1,
		`"work_mem": "32mb"`, "admits passes again")
	declare()
	w.expect(t, "settle apply --strict", 0)
}
