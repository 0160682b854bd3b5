//go:build linux

package contract_test

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/typetest"
	"github.com/settle-cm/settle/model"
)

var withApp = flag.Bool("app", false, "apply the example of an application, which takes minutes")

// The example of an application serves its page, and then lives through the changes of a year.
// Each takes one apply, whose plan is true, and leaves nothing for the next one.
func TestTheApplicationExample(t *testing.T) {
	if !*withApp {
		t.Skip("needs -app")
	}
	files := map[string]string{}
	for name, path := range map[string]string{
		"example.yaml": "manifests/examples/app/settle.yaml", "settings.json.j2": "manifests/examples/app/settings.json.j2",
		"debian.yaml": "manifests/examples/app/debian.yaml", "rhel.yaml": "manifests/examples/app/rhel.yaml",
		"prepare.sh": "testdata/app/prepare.sh",
	} {
		text, err := os.ReadFile("../../../../" + path)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(text)
	}
	if guard := regexp.MustCompile(`\b(exec|onlyif|unless|creates):`).FindString(files["example.yaml"] + files["debian.yaml"]); guard != "" {
		t.Errorf("the example has %s", guard)
	}
	files["page"] = `timeout 60 sh -c "until curl -sf --cacert /etc/ssl/certs/shop.crt --resolve $1:443:127.0.0.1 https://$1/; do sleep 0.1; done"`
	p := newPlace(t, typetest.Case{Offline: true, Files: files, Secret: "hunter2", Setup: `sh prepare.sh; echo "hunter2's \"first\"" >password
		sed 's,https://git.example.org,/var/lib/origin,; s/^    tries:.*/&\n    patience: 1s/' example.yaml >settle.yaml`})
	p.machine.Download(t, "git python3-venv openssl cron ufw postgresql nginx curl")
	p.Command = `SETTLE_VAR_database_password="$(cat password)" ` + p.Command
	p.Verify = `sh page shop.example.org | grep -x 'shop 1, theme 1, key of 48, role shop'; ufw status | grep ^80/tcp`
	p.ApplyAsPlanned([]string{typetest.AnyID}, nil)
	p.CheckConverged()
	// Only git and pip are asked singly.
	p.script(`strace -f --seccomp-bpf -e execve -s 200 -o calls env ` + p.Command + ` plan
		test "$(sed -n 's,.*/\([a-z]*\)\.sh". "get"].*,\1,p' calls | xargs)" = 'git pip'`)
	p.checkCapture("git#/srv/shop", "pip#/srv/shop-venv", "postgres_role#shop", "postgres_database#shop", "ufw_rule#443/tcp", "ufw#firewall")

	for _, step := range []struct{ do, shows, changes, verify string }{
		{
			"sed -i 's/tag: v1/tag: v2/' settle.yaml", "(v2)", "git#/srv/shop pip#/srv/shop-venv service#shop",
			"sh page shop.example.org | grep 'shop 2, theme 2'",
		},
		{"echo 'hunter2 $second%' >password", "password differs", "postgres_role#shop file#settings service#shop", "sh page shop.example.org"},
		{
			"sed -i s/shop.example.org/store.example.org/ settle.yaml", "shop.example.org → store.example.org",
			"certificate#shop file#site service#nginx", "sh page store.example.org",
		},
		{"sed -i 's/22, 80,/22,/' settle.yaml", "ufw_rule#port-80", "ufw_rule#port-80", "ufw status | grep ^443/tcp && ! ufw status | grep ^80"},
		{"sed -i '/- cron:/,+1d' settle.yaml", "cron#cleanup", "cron#cleanup", "! grep -r app.py /etc/cron.d"},
	} {
		p.script(step.do)
		text, _ := p.run(p.Command + " plan")
		if singly, _ := p.run("SETTLE_GET_MANY=off " + p.Command + " plan"); singly != text {
			t.Errorf("after %s the plan is\n%s\nbut without get_many\n%s", step.do, text, singly)
		}
		if !strings.Contains(text, step.shows) {
			t.Errorf("after %s the plan does not show %q:\n%s", step.do, step.shows, text)
		}
		plan := p.settle(exit.Pending, "plan --detailed-exitcode --out saved")
		var changed []string
		applied := p.settle(exit.OK, "apply --plan saved")
		p.Compare(&plan, &applied, []string{typetest.AnyID})
		for _, r := range applied.Resources {
			if r.Status == model.Changed {
				changed = append(changed, r.ID)
			}
		}
		if got := strings.Join(changed, " "); got != step.changes {
			t.Errorf("after %s: want changes of %s, got %s", step.do, step.changes, got)
		}
		p.script(step.verify)
		p.settle(exit.OK, "apply --detailed-exitcode")
	}
	p.checkMistakesAreUndone()
	p.CheckSecret()
	p.endAtFailure()
}

// addBrokenTag releases a version of the application that does not start.
const addBrokenTag = `cd /var/lib/origin/work; echo 'import missing' >app.py
git -c user.name=test -c user.email=test@example.org commit -qam 'Version 3'; git tag v3; git push -q ../shop.git main v3`

// checkMistakesAreUndone makes mistakes in the manifest of the example. The page survives each of them, unless
// a migration has run.
func (p *place) checkMistakesAreUndone() {
	const brokenTag = "s/tag: v2/tag: v3/"
	p.script("cp settle.yaml right.yaml; " + addBrokenTag)
	for _, mistake := range []string{brokenTag, "s/127.0.0.1:8000/127.0.0.1:8001/", `s/{password: "/&new /`} {
		p.script("sed '" + mistake + "' right.yaml >settle.yaml")
		if report := p.settle(exit.Failed, "apply"); !report.IsUndone() || len(report.Undo.Stayed) > 0 {
			p.t.Fatalf("after %s the run is not undone as a whole:\n%s", mistake, &p.Output)
		}
		p.script("sh page store.example.org | grep 'shop 2, theme 2'; cp right.yaml settle.yaml")
		p.settle(exit.OK, "apply --detailed-exitcode")
	}

	p.script("sed '" + brokenTag + `' right.yaml >settle.yaml
		echo '  - exec: [migrate: {command: [psql, -c, CREATE TABLE orders ()], user: shop, cwd: /, subscribe: git#/srv/shop, refreshonly: true}]' >>settle.yaml`)
	report := p.settle(exit.Failed, "apply")
	pinned := model.Stayed{ID: "git#/srv/shop", Reason: "it belongs with exec#migrate, which cannot be undone", NeedsForce: true}
	if report.Undo == nil || !slices.Contains(report.Undo.Stayed, pinned) {
		p.t.Errorf("the report does not say why the new code stays:\n%s", &p.Output)
	}
	p.script("grep -x 'import missing' /srv/shop/app.py")
}
