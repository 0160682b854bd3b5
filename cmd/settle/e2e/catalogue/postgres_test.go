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
		w.save(t, "settle.yaml", "name: web\nprune: true\nresources:\n  - postgres: [tuned: {password: long-enough}]\n"+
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
		w.expect(t, "settle apply || cat "+file, 0, c.want, "config passes again", "\n"+valid+"\n")
	}

	t.Log("an update of the role is not undone for a setting that was invalid before")
	declare(valid, "work_mem = 16mb")
	w.expect(t, `cp -a types/postgres /root/present; sed -i '/^  config:/d' types/postgres/type.yaml; sed -i s/^test_config/unused/ types/postgres/cluster.sh
declared=$(cat settle.yaml); sed -i s/16mb/8MB/ settle.yaml; settle apply; echo "$declared" >settle.yaml; settle apply`, 0)
	w.expect(t, "cp -a /root/present/. types/postgres; settle apply", 1, "failed before this run too", `"work_mem": "16mb"`, "!undone")
	declare()
	w.expect(t, "grep ^test_config /usr/local/lib/settle-alert-postgres; settle apply --strict; settle check", 0, "!held")

	t.Log("a valid setting that needs a restart is unmet, until it becomes invalid")
	declare(valid, "shared_preload_libraries = auto_explain")
	w.expect(t, "settle apply", 1, "shared_preload_libraries in "+file+":1; restart PostgreSQL", "!undone")
	w.expect(t, "settle check", 1, "alert:postgres#tuned/settings", "shared_preload_libraries in "+file+":1; restart PostgreSQL")
	w.expect(t, "echo 'max_connections = many' >>"+file+"; settle check", 1, "check:postgres#tuned/config", "max_connections", "!alert:postgres")
	w.expect(t, "settle apply", 1, "restart PostgreSQL")
	w.expect(t, restart+"settle apply; settle check", 0)

	t.Log("the setting of an extension")
	declare(valid, `shared_preload_libraries = auto_explain\nauto_explain.log_analyze = maybe`)
	w.expect(t, "settle apply", 1, "auto_explain.log_analyze = 'maybe' is invalid", "config passes again")

	declare()
	w.expect(t, "settle apply", 1, "removal of a setting", "shared_preload_libraries")
	w.expect(t, restart+"settle apply; settle check", 0)

	t.Log("a setting without a reload is unmet")
	declare(valid, "work_mem = 9MB", "notify: service#postgresql@"+version+"-main", "")
	// PostgreSQL has a file's time only in seconds.
	w.expect(t, `began=$(date +%s); until [ "$(date +%s)" != "$began" ]; do :; done; settle apply`, 1, "has not read "+file)
	w.expect(t, "systemctl reload postgresql@"+version+"-main; settle apply", 0)

	t.Log("the run restarts the server, which then stays down")
	declare(valid, "work_mem = 32mb", "notify: service#postgresql@"+version+"-main", "notify: exec#restart")
	w.expect(t, "echo '  - exec: [restart: {command: "+strings.TrimSuffix(restart, "; ")+", refreshonly: true, undo: again}]' >>settle.yaml; settle apply", 1,
		`"work_mem": "32mb"`, "config passes again")
	declare()
	w.expect(t, "settle apply --strict", 0)
}
