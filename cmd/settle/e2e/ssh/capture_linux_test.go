package ssh

import "testing"

// testCapture writes a project on the operator's side, and then a later capture for one host of a site.
func (b box) testCapture(t *testing.T) {
	const enter = "mkdir -p captured-site; cd captured-site; export SETTLE_IDENTITY=~/key\n"
	b.Shell(t, "echo password=hunter2 >/etc/first.conf; echo one | tee /etc/second.conf /etc/third.conf")
	b.expect(t, enter+"settle capture --ssh web1,web2 --sudo --all", 64, "one host at a time")
	b.expect(t, enter+"settle capture --ssh web1 --sudo /etc/first.conf && ! grep -r hunter2 .", 0, "files/etc/first.conf.age", "1 unchanged")
	b.expect(t, enter+"cat settle.yaml", 0, `^# access: \{admins: \[.*"admin"`)
	b.expect(t, enter+`printf 'web1\nweb2\n' >hosts; echo 'hosts: hosts' >>settle.yaml
		settle capture --limit web1 --sudo /etc/second.conf && cat settle.yaml`, 0, "files/web1/etc/second.conf", `inventory.name == "web1"`)
	b.expect(t, enter+"settle capture --limit web1 --sudo --own && cat captured/web1-*.yaml", 0, `second.conf:\s+\{?own: true`, "only web1 was examined")
	b.expect(t, enter+`settle capture --ignore /etc/third.conf; settle capture --sudo -o json --detailed-exitcode >../list; code=$?
		grep -E '(first|second|third).conf' ../list || { cat ../list; exit $code; }`, 2, `"host": "web2"`, `"id": "user#admin"`)
}
