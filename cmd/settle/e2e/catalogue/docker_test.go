//go:build linux

package catalogue_test

import (
	"os/exec"
	"strings"
	"testing"
)

func (p pair) testDocker(t *testing.T) {
	d := newProject(t, p.Machine, "docker", "docker")
	d.expect(t, `echo '{"storage-driver": "vfs"}' >/etc/docker/daemon.json; systemctl reset-failed; systemctl restart docker
mkdir /root/image; cp /bin/busybox /root/image; echo hello >/root/image/index.html; tar -C /root/image -c . | docker import - box
docker run -d --init --name old -p 8080:80 -p 8081:80 box /busybox httpd -f; systemctl reset-failed`, 0)
	const started = "docker inspect -f '{{.State.Running}} {{.State.StartedAt}}' old"
	before := d.expect(t, started, 0, "true")
	direct := strings.TrimSpace(d.Shell(t, "docker inspect -f '{{.NetworkSettings.IPAddress}}' old"))
	p.db1.Shell(t, "ip route add "+direct+" via 192.0.2.1")
	p.expectOpen(t, "192.0.2.1:8080", "192.0.2.1:8081", direct)

	const role = "docker: [main: {compose: false, public_ports: [8080, 9080], trusted_interfaces: wg0, settings: {storage-driver: vfs}}]"
	if compose, err := exec.LookPath("docker-compose"); err == nil {
		d.Shell(t, "ln -sf '"+compose+"' /usr/local/sbin")
		d.declare(t, `compose: [new: {services: {web: {image: box, init: true, command: /busybox httpd -f, ports: ["9080:80", "9081:80"]}}}]`, role)
	} else { // Compose makes such a network
		d.Shell(t, "docker network create new; docker run -d --init --network new -p 9080:80 -p 9081:80 box /busybox httpd -f")
		d.declare(t, role)
	}
	d.expectRefusalOfDockerCE(t)
	d.converge(t)
	d.expect(t, started, 0, before)
	p.expectOpen(t, "192.0.2.1:8080", "192.0.2.1:9080", "10.8.0.1:8081", "10.8.0.1:9081")
	p.expectDropped(t, "192.0.2.1:8081", "192.0.2.1:9081", direct)
	d.expect(t, "busybox wget -qO- 127.0.0.1:9081; timeout 60 docker exec old /busybox wget -qO- 10.8.0.2:6379", 0, "hello", "database")

	d.expect(t, `cp settle.yaml right; sed -i 's|storage-driver|data-root: /srv/docker, &|' settle.yaml; settle apply || mv right settle.yaml
settle apply; cat /etc/docker/daemon.json`, 0, "data-root would change", "!/srv/docker")
	d.expect(t, "echo 0 >/proc/sys/net/ipv4/ip_forward; settle check || echo 1 >/proc/sys/net/ipv4/ip_forward", 0, "net.ipv4.ip_forward is 0")
	d.expect(t, "iptables -F FORWARD; settle check || { systemctl reset-failed; systemctl restart docker; }; settle check", 0, "lost the rules of Docker")

	d.expect(t, "sed -i 's/8080, 9080/8081, 9080/' settle.yaml; settle apply", 0, "!restarted")
	p.expectOpen(t, "192.0.2.1:8081")
	d.expect(t, "settle undo --yes", 0)
	p.expectDropped(t, "192.0.2.1:8081")

	d.declare(t)
	d.expect(t, "settle apply --prune --again; "+started, 0, before) // the undo holds the removal of the rule for 8080
	p.expectOpen(t, "192.0.2.1:8081")
	d.expect(t, "docker rm -f $(docker ps -aq); systemctl reset-failed", 0)
	d.runCases(t, "docker")
}

// expectRefusalOfDockerCE applies while an empty package has the name of Docker's own engine.
func (p project) expectRefusalOfDockerCE(t *testing.T) {
	t.Helper()
	p.Shell(t, `cd /root; install -dm 755 ce/DEBIAN
printf 'Package: docker-ce\nVersion: 1\nArchitecture: all\n' >ce/DEBIAN/control; dpkg-deb -b ce; dpkg -i --force-conflicts ce.deb`)
	p.expect(t, "settle apply", 1, "this host has docker-ce", "\n0 changed")
	p.Shell(t, "dpkg -P docker-ce")
}

// expectOpen requests a page from db1 at each address.
func (p pair) expectOpen(t *testing.T, addresses ...string) {
	t.Helper()
	for _, address := range addresses {
		p.db1.Shell(t, "timeout 60 busybox wget -qO- "+address+" | grep hello")
	}
}

// expectDropped sends a request from db1 to each address, and waits until the filter has counted a dropped packet.
func (p pair) expectDropped(t *testing.T, addresses ...string) {
	t.Helper()
	for _, address := range addresses {
		rules := p.Write(t, "rules", p.Shell(t, "nft list table inet docker_ports"))
		p.db1.Shell(t, "systemd-run --unit request busybox wget -qO- "+address)
		p.Shell(t, "timeout 60 sh -c 'while nft list table inet docker_ports | cmp -s - "+rules+"; do :; done'")
		p.db1.Shell(t, "systemctl is-active request; systemctl stop request")
	}
}
