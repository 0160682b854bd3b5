package facts

import (
	"encoding/binary"
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/shirou/gopsutil/v4/net"
)

func newRoot(files map[string]string) fstest.MapFS {
	root := fstest.MapFS{}
	for name, text := range files {
		root[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return root
}

func TestVirtualization(t *testing.T) {
	const vendor, product = "sys/class/dmi/id/sys_vendor", "sys/class/dmi/id/product_name"
	for name, c := range map[string]struct {
		files              map[string]string
		system, role, want string
	}{
		"bare metal":             {map[string]string{vendor: "Dell Inc.\n", "proc/cpuinfo": "flags : fpu vmx\n"}, "kvm", "host", ""},
		"podman in a guest":      {map[string]string{"run/.containerenv": ""}, "kvm", "guest", "podman"},
		"docker":                 {map[string]string{".dockerenv": "", "run/systemd/container": "oci\n"}, "", "", "docker"},
		"nspawn":                 {map[string]string{"run/systemd/container": "systemd-nspawn\n", vendor: "QEMU\n"}, "", "", "systemd-nspawn"},
		"lxc keeps its name":     {map[string]string{"run/systemd/container": "lxc-libvirt\n"}, "lxc", "guest", "lxc"},
		"a guest that is a host": {map[string]string{vendor: "QEMU\n"}, "kvm", "host", "kvm"},
		"a cloud":                {map[string]string{vendor: "Amazon EC2\n", product: "m7g.large\n"}, "", "", "kvm"},
		"metal in a cloud":       {map[string]string{vendor: "Amazon EC2\n", product: "m7g.metal\n"}, "", "", ""},
		"without firmware":       {map[string]string{"sys/devices/system/clocksource/clocksource0/available_clocksource": "tsc kvm-clock \n"}, "", "guest", "kvm"},
		"an unknown hypervisor":  {map[string]string{"proc/cpuinfo": "flags : fpu hypervisor\n"}, "", "", "other"},
		"the host of Xen":        {map[string]string{"proc/cpuinfo": "flags : fpu hypervisor\n"}, "xen", "host", ""},
	} {
		if got := virtualization(newRoot(c.files), c.system, c.role); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestDefaultIPv4(t *testing.T) {
	gateway := fmt.Sprintf("%08X", binary.NativeEndian.Uint32([]byte{192, 0, 2, 1}))
	root := newRoot(map[string]string{"proc/net/route": "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT\n" +
		"tun0 00000000 00000000 0001 0 0 0 00000080 0 0 0\n" +
		"wlan0 00000000 0100000A 0003 0 0 600 00000000 0 0 0\n" +
		"eth0 00000000 " + gateway + " 0003 0 0 100 00000000 0 0 0\n"})
	interfaces := net.InterfaceStatList{
		{Name: "tun0", Addrs: net.InterfaceAddrList{{Addr: "10.8.0.2/24"}}},
		{Name: "wlan0", Addrs: net.InterfaceAddrList{{Addr: "10.0.0.2/24"}}},
		{Name: "eth0", Addrs: net.InterfaceAddrList{{Addr: "2001:db8::1/64"}, {Addr: "198.51.100.7/32"}, {Addr: "192.0.2.9/24"}}},
	}
	if got := defaultIPv4(root, interfaces); got != "192.0.2.9" {
		t.Errorf("got %q, want the address in the network of the gateway", got)
	}
	interfaces[2].Addrs = interfaces[2].Addrs[:2]
	if got := defaultIPv4(root, interfaces); got != "198.51.100.7" {
		t.Errorf("with a gateway outside of every network: got %q", got)
	}
	if got := defaultIPv4(newRoot(nil), interfaces); got != "" {
		t.Errorf("without a route: got %q", got)
	}
}

func TestDefaultIPv6(t *testing.T) {
	const zero = "00000000000000000000000000000000"
	const unreachable = zero + " 00 " + zero + " 00 " + zero + " 00000001 00000001 00000000 00200201 lo\n"
	files := map[string]string{
		"proc/net/ipv6_route": unreachable + zero + " 00 " + zero + " 00 fe800000000000000000000000000001 00000400 00000001 00000000 00000003 eth0\n",
		"proc/net/if_inet6": "20010db8000000000000000000000001 03 40 00 80 eth1\n" +
			"20010db8000000000000000000000002 02 40 00 01 eth0\n" + // temporary
			"fe800000000000000000000000000002 02 40 20 80 eth0\n" +
			"fd000000000000000000000000000002 02 40 00 80 eth0\n" +
			"20010db8000000000000000000000003 02 40 00 80 eth0\n",
	}
	if got := defaultIPv6(newRoot(files)); got != "2001:db8::3" {
		t.Errorf("got %q", got)
	}
	files["proc/net/ipv6_route"] = unreachable
	if got := defaultIPv6(newRoot(files)); got != "" {
		t.Errorf("without a route: got %q", got)
	}
}

func TestNameInHosts(t *testing.T) {
	const hosts = "# 10.0.0.1 old.example.org web1\n127.0.0.1 localhost # web1\n127.0.1.1\tApp-01.example.org WEB1\r\n10.0.0.2 later.example.org web1\n"
	for name, want := range map[string]string{"web1": "App-01.example.org", "localhost": "localhost", "web": "", "127.0.1.1": ""} {
		if got := findInHosts(hosts, name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestAFullHostNameIsKept(t *testing.T) {
	for _, row := range []struct{ listed, name, want string }{
		{"localhost", "web1.example.org", "web1.example.org"},
		{"localhost.localdomain", "web1.example.org", "web1.example.org"},
		{"localhost", "web1", "web1"},
		{"web1", "web1.example.org", "web1.example.org"},
		{"web1.example.org", "web1", "web1.example.org"},
		{"app.example.org", "web1.example.org", "app.example.org"},
	} {
		if got := preferFull(row.listed, row.name); got != row.want {
			t.Errorf("%s listed as %s: got %q, want %q", row.name, row.listed, got, row.want)
		}
	}
}

func TestCodename(t *testing.T) {
	for text, want := range map[string]string{
		"ID=debian\nVERSION_CODENAME=bookworm\n":     "bookworm",
		"ID=ubuntu\nUBUNTU_CODENAME=\"xenial\"\n":    "xenial",
		"ID=rocky\nVERSION=\"9.3 (Blue Onyx)\"\n":    "",
		"ID=fedora\nVERSION_CODENAME=\"\"\nA=b\n#\n": "",
	} {
		if got := codename(newRoot(map[string]string{"usr/lib/os-release": text})); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
