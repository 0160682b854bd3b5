package ssh

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

var withCluster = flag.Bool("cluster", false, "apply the example cluster to four machines, which takes minutes")

// cluster is the example on four machines with a network of their own. The operator works on the balancer, which has the bridge.
type cluster struct {
	box
	hosts map[string]*machine.Machine
}

const (
	clusterPassword = "SETTLE_VAR_database_password=open-sesame"
	enterCluster    = "set -e; export " + clusterPassword + "; cd cluster; commit() { git add .; git commit -qm step --allow-empty; }; "
	webPackages     = "python3 postgresql-client"
)

// Patterns for a line of settle status, after the name of its host.
const (
	isCurrent = ` +ok .* op +[0-9a-f]{7}`
	isBehind  = isCurrent + ` \(1 behind\)`
	isOfTimer = ` +ok .* timer +[0-9a-f]{7}`
)

func TestExampleCluster(t *testing.T) {
	if !*withCluster {
		t.Skip("needs -cluster")
	}
	c := startCluster(t)
	c.expectStatus(t, 1, "lb1 +new", "web1 +new", "web2 +new", "db1 +new")
	c.do(t, "settle gather; commit; settle apply --strict", 0, `^\+ db1 +ipv4 +"10.9.0.4"`)
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.3")
	c.expectStatus(t, 0)

	t.Log("an apply has a limit")
	c.do(t, "settle gather --check; commit; settle apply --limit db1,lb1 --detailed-exitcode", 0)
	c.expectStatus(t, 0, "web1"+isBehind, "web2"+isBehind)

	c.changeHosts(t)

	t.Log("a migration fails, and is corrected")
	c.do(t, "echo '# new' >>shop.py; echo 'ALTER nonsense;' >migrations/002.sql; commit; settle apply", 1, `^web2 +not started`)
	for _, name := range []string{"web1", "web2"} {
		c.hosts[name].Shell(t, "! grep '# new' /srv/shop.py")
	}
	c.expectStatus(t, 1, "web1 +failed .* exec#migrate failed", "web2"+isBehind, "lb1"+isBehind)
	c.do(t, "echo 'ALTER TABLE products ADD price int;' >migrations/002.sql; commit; settle apply", 0, `^web1 +3 changed`, `^web2 +2 changed`)
	c.expectStatus(t, 0)

	t.Log("a timer runs on each host between two pushes")
	c.runTimers(t)
	c.expectStatus(t, 0, "lb1"+isOfTimer, "web1"+isOfTimer, "web2"+isOfTimer, "db1"+isOfTimer)
	c.do(t, "settle apply --detailed-exitcode", 0)
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.30")
	c.expectStatus(t, 0)
}

func (c cluster) changeHosts(t *testing.T) {
	t.Helper()
	t.Log("a host is down")
	c.Shell(t, "ip link set web2 down")
	c.do(t, "settle gather || settle apply --unreachable skip", 75, `no change`, `^web2 +unreachable`)
	c.expectStatus(t, 75, "web2 +unreachable .*")
	c.Shell(t, "ip link set web2 up")
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.3")
	c.expectStatus(t, 0, "web2"+isBehind)

	t.Log("a host gets a new address")
	c.setAddress(t, "web2", 30)
	c.do(t, "settle plan --limit web2; settle gather; commit; settle apply", 0, `ipv4 of web2 is "10.9.0.30", but other hosts read "10.9.0.3"`)
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.30")
	c.expectStatus(t, 0)

	t.Log("a host is removed, and added")
	c.do(t, "sed -i 's/, web2//' hosts.yaml; settle gather; commit; settle apply", 0)
	c.expectServers(t, "web1", "10.9.0.2")
	c.do(t, "settle status", 0, `\Alb1`+isCurrent+`\nweb1`+isCurrent+`\ndb1`+isCurrent+`\n\z`)
	c.do(t, "sed -i 's/web1/&, web2/' hosts.yaml; settle gather --limit web2; commit; settle apply", 0)
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.30")
	c.expectStatus(t, 0)

	t.Log("a host is rebuilt")
	c.Shell(t, "ip link delete web1")
	c.hosts["web1"].Stop()
	c.startHost(t, "web1", 2, webPackages)
	c.expectStatus(t, 75, "web1 +unreachable .*Host key.*")
	c.do(t, "ssh-keygen -R 10.9.0.2", 0)
	c.expectStatus(t, 1, "web1 +new")
	c.do(t, "settle gather; commit; settle apply", 0)
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.30")
	c.expectStatus(t, 0)
}

func startCluster(t *testing.T) cluster {
	t.Helper()
	c := cluster{box{Machine: machine.StartOffline(t)}, map[string]*machine.Machine{}}
	if err := os.CopyFS(filepath.Join(c.Share, "cluster"), os.DirFS("../../../../manifests/examples/cluster")); err != nil {
		t.Fatal(err)
	}
	c.Install(t, "openssh-client iproute2 curl git")
	c.Shell(t, "ip link add eth0 address 02:00:00:00:00:01 type bridge; useradd -m op; chmod -R a+rX /share/cluster")
	c.expect(t, `set -e; mkdir .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
		printf 'User root\nStrictHostKeyChecking accept-new\nKexAlgorithms curve25519-sha256\n' >.ssh/config
		git config --global user.name op; git config --global user.email op@example.org; cp -r /share/cluster .; git init -q cluster`, 0)
	c.startHost(t, "lb1", 1, "haproxy")
	c.startHost(t, "web1", 2, webPackages)
	c.startHost(t, "web2", 3, webPackages)
	c.startHost(t, "db1", 4, "postgresql")
	c.Shell(t, `sed -i '/^DEFAULT_FORWARD_POLICY/s/DROP/ACCEPT/' /etc/default/ufw`) // the bridge passes its packets through the firewall
	return c
}

// startHost gives a host a machine that settle has never seen. It has no mirror, so it comes with its packages.
func (c cluster) startHost(t *testing.T, name string, address int, packages string) {
	t.Helper()
	m := c.Machine
	if name != "lb1" {
		m = machine.StartOffline(t)
		c.Connect(t, name, m)
		c.Shell(t, "ip link set "+name+" master eth0 up")
	}
	m.Install(t, "openssh-server iproute2 git ufw "+packages)
	key := m.Write(t, "key", c.Shell(t, "cat /home/op/.ssh/id_ed25519.pub"))
	m.Shell(t, `echo "127.0.1.1 $(hostname)" >>/etc/hosts; : >/etc/resolv.conf; rm -f /run/reboot-required /etc/ssh/ssh_host_*
		ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
		install -D -m 600 `+key+" /root/.ssh/authorized_keys; systemctl start systemd-user-sessions; systemctl restart ssh")
	c.hosts[name] = m
	c.setAddress(t, name, address)
	c.Shell(t, "ip neigh flush all")
}

func (c cluster) setAddress(t *testing.T, name string, n int) {
	t.Helper()
	c.hosts[name].Shell(t, fmt.Sprintf("ip -4 addr flush eth0; ip addr add 10.9.0.%d/24 dev eth0; ip link set eth0 up; ip route add default via 10.9.0.254", n))
	c.Shell(t, fmt.Sprintf(`sed -i '/^Host %s$/,+1d' /home/op/.ssh/config; printf 'Host %[1]s\nHostName 10.9.0.%d\n' >>/home/op/.ssh/config`, name, n))
}

// do runs a script in the project. Each step rests on the one before it.
func (c cluster) do(t *testing.T, script string, code int, patterns ...string) {
	t.Helper()
	hadFailed := t.Failed() // by a wrong status, on which no step rests
	if c.expect(t, enterCluster+script, code, patterns...); t.Failed() && !hadFailed {
		t.FailNow()
	}
}

// expectStatus compares whole lines of settle status. A host without a pattern has to be current, with no remark.
func (c cluster) expectStatus(t *testing.T, code int, lines ...string) {
	t.Helper()
	var patterns []string
	for name := range c.hosts {
		want := name + isCurrent
		for _, line := range lines {
			if strings.HasPrefix(line, name) {
				want = line
			}
		}
		patterns = append(patterns, "^"+want+"$")
	}
	c.expect(t, enterCluster+"settle status", code, patterns...)
}

// expectServers compares the servers that answer through the balancer, and the addresses that the database admits.
func (c cluster) expectServers(t *testing.T, names, addresses string) {
	t.Helper()
	c.do(t, waitFor+`waitfor 'test "$(curl -s 127.0.0.1 127.0.0.1 | sed -n "s/ has 2 products//p" | sort -u | xargs)" = "`+names+`"'`, 0)
	if got := c.hosts["db1"].Shell(t, "ufw status | awk '/^5432/ {print $3}' | sort | xargs"); got != addresses+"\n" {
		t.Fatalf("the database admits %q, want %s", got, addresses)
	}
}

// runTimers starts the packaged service on each host. It has to change nothing.
func (c cluster) runTimers(t *testing.T) {
	t.Helper()
	unit, err := os.ReadFile("../../../../.packaging/settle.service")
	if err != nil {
		t.Fatal(err)
	}
	for name, m := range c.hosts {
		m.Shell(t, "git init -q --bare /srv/site.git")
		c.do(t, "git push -q "+name+":/srv/site.git HEAD:refs/heads/deployed", 0)
		service := m.Write(t, "settle.service", string(unit)+"Environment="+clusterPassword+"\nStandardOutput=file:/run/settle.out\n")
		out := m.Shell(t, "git clone -q -b deployed /srv/site.git /etc/settle; cp /share/settle /usr/bin; cp "+service+` /etc/systemd/system
			printf '[Timer]\nOnCalendar=daily\n' >/etc/systemd/system/settle.timer
			systemctl start settle || echo failed; cat /run/settle.out`)
		if !regexp.MustCompile(`\b0 changed`).MatchString(out) || regexp.MustCompile("failed|warning").MatchString(out) {
			t.Errorf("the timer of %s prints:\n%s", name, out)
		}
	}
}
