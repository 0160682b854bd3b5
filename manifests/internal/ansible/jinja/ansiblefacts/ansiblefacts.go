// Package ansiblefacts converts settle's host facts to Ansible's ansible_* variables, mainly for packages templates and
// inventory. Start at Machine.Lookup.
package ansiblefacts

import (
	"cmp"
	"net"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model/value"
)

// table builds a map of facts, skipping nil values and empty strings.
type table struct{ value.Map }

func (t *table) add(name string, v any) {
	if v != nil && v != "" {
		t.Map = append(t.Map, value.Entry{Key: name, Value: v})
	}
}

func text(m value.Map, name string) string {
	v, _ := m.At(name)
	s, _ := value.Text(v)
	return s
}

func at[T any](m value.Map, name string) T {
	v, _ := m.At(name)
	t, _ := v.(T)
	return t
}

// derive returns the Ansible facts that can be computed from settle's host facts.
func derive(host value.Map) value.Map {
	var facts table
	addSystem(&facts, host)
	addNetwork(&facts, host)
	return facts.Map
}

// capitalized returns Ansible's spelling of an OS, distribution or OS family.
func capitalized(name string) string {
	special := map[string]string{
		"rhel": "RedHat", "centos": "CentOS", "almalinux": "AlmaLinux", "ol": "OracleLinux", "amzn": "Amazon", "arch": "Archlinux", "raspbian": "Debian",
		"sles": "SLES", "opensuse-leap": "openSUSE Leap", "opensuse-tumbleweed": "openSUSE Tumbleweed", "linuxmint": "Linux Mint", "freebsd": "FreeBSD",
	}
	first := min(1, len(name))
	return cmp.Or(special[name], strings.ToUpper(name[:first])+name[first:])
}

func addSystem(t *table, host value.Map) {
	version, arch, family := text(host, "version"), text(host, "arch"), text(host, "family")
	major, _, _ := strings.Cut(version, ".")
	t.add("system", capitalized(text(host, "os")))
	t.add("os_family", capitalized(family))
	t.add("distribution", capitalized(text(host, "distribution")))
	t.add("distribution_version", version)
	t.add("distribution_major_version", major)
	t.add("distribution_release", text(host, "codename"))
	if family == "debian" {
		var lsb table
		lsb.add("id", capitalized(text(host, "distribution")))
		lsb.add("release", version)
		lsb.add("codename", text(host, "codename"))
		lsb.add("major_release", major)
		t.add("lsb", lsb.Map)
	}
	t.add("pkg_mgr", map[string]string{"debian": "apt", "rhel": "dnf", "suse": "zypper", "alpine": "apk", "arch": "pacman"}[family])
	t.add("architecture", cmp.Or(map[string]string{"amd64": "x86_64", "arm64": "aarch64", "386": "i386", "arm": "armv7l"}[arch], arch))
	t.add("machine", map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[arch])
	t.add("kernel", text(host, "kernel"))
	for _, names := range [][2]string{{"processor_vcpus", "cpus"}, {"processor_nproc", "cpus"}, {"memtotal_mb", "memory_mb"}} {
		v, _ := host.At(names[1])
		t.add(names[0], v)
	}
	// The type comes from host.virtualization, so oVirt and KubeVirt are reported as kvm.
	kind, role := text(host, "virtualization"), "guest"
	if kind == "" {
		role = "NA"
	}
	if name, differs := map[string]string{"": "NA", "vmware": "VMware", "vbox": "virtualbox", "hyperv": "VirtualPC", "systemd-nspawn": "container", "other": ""}[kind]; differs {
		kind = name
	}
	t.add("virtualization_type", kind)
	t.add("virtualization_role", role)
}

func addNetwork(t *table, host value.Map) {
	short, _, _ := strings.Cut(text(host, "hostname"), ".")
	t.add("hostname", short)
	t.add("nodename", text(host, "hostname"))
	t.add("fqdn", text(host, "fqdn"))
	interfaces := at[value.Map](host, "interfaces")
	for _, name := range interfaces.Keys() {
		t.add(strings.NewReplacer("-", "_", ":", "_").Replace(name), describeInterface(name, at[value.Map](interfaces, name)))
	}
	t.add("interfaces", interfaces.Keys())
	for _, family := range []string{"ipv4", "ipv6"} {
		t.add("default_"+family, describeDefault(text(host, family), interfaces))
		t.add("all_"+family+"_addresses", listAddresses(interfaces, family == "ipv4"))
	}
}

func describeInterface(name string, one value.Map) value.Map {
	var t table
	t.add("device", name)
	t.add("macaddress", text(one, "mac"))
	t.add("mtu", at[any](one, "mtu"))
	if address := text(one, "ipv4"); address != "" {
		described, _ := describeAddress(address, one)
		t.add("ipv4", described.Map)
	}
	return t.Map
}

// describeAddress returns the facts for an IP address. If the interface has the address, found is true and the facts
// include the network.
func describeAddress(address string, one value.Map) (t table, found bool) {
	t.add("address", address)
	for _, item := range at[[]any](one, "addresses") {
		written, _ := value.Text(item)
		if ip, network, err := net.ParseCIDR(written); err == nil && ip.String() == address {
			bits, _ := network.Mask.Size()
			if t.add("prefix", strconv.Itoa(bits)); ip.To4() != nil {
				t.add("netmask", net.IP(network.Mask).String())
				t.add("network", network.IP.String())
			}
			return t, true
		}
	}
	return t, false
}

func describeDefault(address string, interfaces value.Map) value.Map {
	for _, name := range interfaces.Keys() {
		one := at[value.Map](interfaces, name)
		if t, found := describeAddress(address, one); found {
			t.add("interface", name)
			t.add("macaddress", text(one, "mac"))
			t.add("mtu", at[any](one, "mtu"))
			return t.Map
		}
	}
	t, _ := describeAddress(address, nil)
	return t.Map
}

func listAddresses(interfaces value.Map, ipv4 bool) []string {
	list := []string{}
	for _, name := range interfaces.Keys() {
		for _, item := range at[[]any](at[value.Map](interfaces, name), "addresses") {
			written, _ := value.Text(item)
			if ip, _, err := net.ParseCIDR(written); err == nil && !ip.IsLoopback() && (ip.To4() != nil) == ipv4 {
				list = append(list, ip.String())
			}
		}
	}
	return list
}
