package scripts

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

func TestStatusOfThePackagedTimer(t *testing.T) {
	t.Parallel()
	m := machine.StartWithSettle(t)
	for _, name := range []string{"settle.service", "settle.timer"} {
		unit, err := os.ReadFile(filepath.Join(top, ".packaging", name))
		if err != nil {
			t.Fatal(err)
		}
		m.Shell(t, "cp "+m.Write(t, name, string(unit))+" /etc/systemd/system/")
	}
	site := m.Write(t, "site.yaml", "name: site\nresources: [file: [/etc/marker: {content: x}]]\n")
	m.Shell(t, `ln -sf /share/settle /usr/bin/settle; mkdir -p /etc/settle; rm -f /run/reboot-required
		sed -i '/^OnBootSec/d; s/^OnCalendar=.*/OnCalendar=2199-01-01/' /etc/systemd/system/settle.timer
		sed -i '/network-online/d; s/^ExecStart=.*/& $FLAGS/; /^Description=/a StartLimitIntervalSec=0' /etc/systemd/system/settle.service
		sed -i '/^ExecStart=/i ExecStartPre=test ! -e /pull-fails' /etc/systemd/system/settle.service`)
	for _, step := range []struct{ script, want string }{
		{"systemctl enable settle.timer", `new  settle.timer is enabled, but stopped`},
		{"systemctl start settle.timer", `new`},
		{"systemctl start settle.service", `new  settle.timer is silent.*`},
		{`cd /run/systemd/system; mkdir settle.service.d; printf '[Unit]\nConditionPathExists=\n[Service]\nExecStart=\nExecStart=true\n' >settle.service.d/other.conf
			systemctl daemon-reload; systemctl start settle.service`, `new`},
		{"rm -r /run/systemd/system/settle.service.d; systemctl daemon-reload; cp " + site + " /etc/settle/settle.yaml; systemctl start settle.service", `ok .* timer`},
		{"cd /etc/systemd/system; cp settle.service other.service; systemctl start other.service", `ok .* root`}, // a service without a timer
		{"touch /pull-fails; ! systemctl start settle.service", `ok .* root  the last run of settle.service has failed`},
		{`rm /pull-fails; cd /etc/settle; settle plan --out /plan.json; sed -i s/x}/y}/ settle.yaml
			echo FLAGS=--plan=/plan.json >/etc/default/settle; ! systemctl start settle.service`, `ok .* an apply was refused \(timer.*has failed`},
		{"settle apply /etc/settle/settle.yaml; systemctl is-failed settle.service", `ok .* root`},
		{"rm /etc/default/settle; echo 'vars: [' >>/etc/settle/settle.yaml; ! systemctl start settle.service", `failed .* timer  the manifest does not load.*has failed`},
		{"systemctl disable settle.timer; touch /run/reboot-required", `failed .*; a reboot is due`},
	} {
		m.Shell(t, step.script)
		if got, _ := m.Run(t, "settle", "status", site); !regexp.MustCompile(`(?m)^\S+  ` + step.want + `$`).MatchString(got) {
			t.Errorf("after %s: got %q, want %s", step.script, got, step.want)
		}
	}
}
