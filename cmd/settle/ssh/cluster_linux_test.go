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
	enterCluster    = "set -e; export " + clusterPassword + "; cd cluster; "
)

func TestExampleCluster(t *testing.T) {
	if !*withCluster {
		t.Skip("needs -cluster")
	}
	c := startCluster(t)
	c.do(t, "settle gather; settle apply --strict", 0, `^\+ db1 +ipv4 +"10.9.0.4"`)
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.3")
	c.do(t, "settle gather --check; settle apply --limit db1,lb1 --detailed-exitcode", 0)

	t.Log("a host is down")
	c.Shell(t, "ip link set web2 down")
	c.do(t, "settle gather || settle apply", 75, `no change`, `^web2 +unreachable`)
	c.Shell(t, "ip link set web2 up")
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.3")

	t.Log("a host gets a new address")
	c.setAddress(t, "web2", 30)
	c.do(t, "settle plan --limit web2; settle gather; settle apply", 0, `ipv4 of web2 is "10.9.0.30", but other hosts read "10.9.0.3"`)
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.30")

	t.Log("a host is removed, and added")
	c.do(t, "sed -i.bak 's/, web2//' hosts.yaml; settle gather; settle apply", 0)
	c.expectServers(t, "web1", "10.9.0.2")
	c.do(t, "mv hosts.yaml.bak hosts.yaml; settle gather --limit web2; settle apply", 0)
	c.expectServers(t, "web1 web2", "10.9.0.2 10.9.0.30")

	t.Log("a migration fails, and is corrected")
	c.do(t, "echo '# new' >>shop.py; echo 'ALTER nonsense;' >migrations/002.sql; settle apply", 1, `^web2 +not started`)
	for _, name := range []string{"web1", "web2"} {
		c.hosts[name].Shell(t, "! grep '# new' /srv/shop.py")
	}
	c.do(t, "echo 'ALTER TABLE products ADD price int;' >migrations/002.sql; git add .; git commit -qm price; settle apply", 0, `^web1 +3 changed`, `^web2 +2 changed`)

	t.Log("a timer runs on each host between two pushes")
	c.runTimers(t)
	c.do(t, "settle apply --detailed-exitcode", 0)
}

func startCluster(t *testing.T) cluster {
	t.Helper()
	c := cluster{box{Machine: machine.StartOffline(t)}, map[string]*machine.Machine{}}
	if err := os.CopyFS(filepath.Join(c.Share, "cluster"), os.DirFS("../../../manifests/examples/cluster")); err != nil {
		t.Fatal(err)
	}
	c.Install(t, "openssh-client iproute2 curl git")
	c.Shell(t, "ip link add eth0 address 02:00:00:00:00:01 type bridge; useradd -m op; chmod -R a+rX /share/cluster")
	c.expect(t, `set -e; mkdir .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
		printf 'User root\nStrictHostKeyChecking accept-new\nKexAlgorithms curve25519-sha256\n' >.ssh/config
		git config --global user.name op; git config --global user.email op@example.org; cp -r /share/cluster .; git init -q cluster`, 0)
	key := c.Shell(t, "cat /home/op/.ssh/id_ed25519.pub")
	for n, host := range []string{"lb1 haproxy", "web1 python3 postgresql-client", "web2 python3 postgresql-client", "db1 postgresql"} {
		name, packages, _ := strings.Cut(host, " ")
		m := c.Machine
		if n > 0 {
			m = machine.StartOffline(t)
			c.Connect(t, name, m)
			c.Shell(t, "ip link set "+name+" master eth0 up")
		}
		m.Install(t, "openssh-server iproute2 git ufw "+packages)
		m.Shell(t, `echo "127.0.1.1 $(hostname)" >>/etc/hosts; : >/etc/resolv.conf
			install -D -m 600 `+m.Write(t, "key", key)+" /root/.ssh/authorized_keys; systemctl start systemd-user-sessions ssh")
		c.hosts[name] = m
		c.setAddress(t, name, n+1)
	}
	c.Shell(t, `sed -i '/^DEFAULT_FORWARD_POLICY/s/DROP/ACCEPT/' /etc/default/ufw`) // the bridge passes its packets through the firewall
	return c
}

func (c cluster) setAddress(t *testing.T, name string, n int) {
	t.Helper()
	c.hosts[name].Shell(t, fmt.Sprintf("ip -4 addr flush eth0; ip addr add 10.9.0.%d/24 dev eth0; ip link set eth0 up; ip route add default via 10.9.0.254", n))
	c.Shell(t, fmt.Sprintf(`sed -i '/^Host %s$/,+1d' /home/op/.ssh/config; printf 'Host %[1]s\nHostName 10.9.0.%d\n' >>/home/op/.ssh/config`, name, n))
}

// do runs a script in the project. Each step rests on the one before it.
func (c cluster) do(t *testing.T, script string, code int, patterns ...string) {
	t.Helper()
	if c.expect(t, enterCluster+script, code, patterns...); t.Failed() {
		t.FailNow()
	}
}

// expectServers compares the servers that answer through the balancer, and the addresses that the database admits.
func (c cluster) expectServers(t *testing.T, names, addresses string) {
	t.Helper()
	c.do(t, waitFor+`waitfor 'test "$(curl -s 127.0.0.1 127.0.0.1 | sed -n "s/ has 2 products//p" | sort -u | xargs)" = "`+names+`"'`, 0)
	if got := c.hosts["db1"].Shell(t, "ufw status | awk '/^5432/ {print $3}' | sort | xargs"); got != addresses+"\n" {
		t.Fatalf("the database admits %q, want %s", got, addresses)
	}
}

// runTimers starts the packaged service on each host, with the lines of the guide. It has to change nothing.
func (c cluster) runTimers(t *testing.T) {
	t.Helper()
	unit, err := os.ReadFile("../../../.packaging/settle.service")
	if err != nil {
		t.Fatal(err)
	}
	guide, err := os.ReadFile("../docs/hosts-together.md")
	if err != nil {
		t.Fatal(err)
	}
	lines := regexp.MustCompile("(?s)```ini\n(.*?)```").FindSubmatch(guide)[1]
	for name, m := range c.hosts {
		m.Shell(t, "git init -q --bare /srv/site.git")
		c.do(t, "git push -q "+name+":/srv/site.git HEAD:refs/heads/deployed", 0)
		service := m.Write(t, "settle.service", string(unit)+string(lines)+"Environment="+clusterPassword+"\nStandardOutput=file:/run/settle.out\n")
		out := m.Shell(t, "git clone -q -b deployed /srv/site.git /etc/settle; cp /share/settle /usr/bin; cp "+service+` /etc/systemd/system
			systemctl start settle || echo failed; cat /run/settle.out`)
		if !regexp.MustCompile(`\b0 changed`).MatchString(out) || regexp.MustCompile("failed|warning").MatchString(out) {
			t.Errorf("the timer of %s prints:\n%s", name, out)
		}
	}
}
