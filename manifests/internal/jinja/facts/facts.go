// Package facts gives the facts of a machine the names and forms that they have in Ansible.
package facts

import (
	"cmp"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model/value"
)

// MayHave reports whether Of may return a value for a name.
func MayHave(name string) bool {
	return strings.HasPrefix(name, "ansible_") || name == "inventory_hostname" || name == "inventory_hostname_short"
}

// IsLacking reports whether Ansible always defines a name, and settle does not. A
// template that tests for it takes another branch here.
func IsLacking(name string) bool {
	if fact, ok := strings.CutPrefix(name, "ansible_"); ok {
		return slices.Contains([]string{
			"apparmor", "check_mode", "date_time", "devices", "dns", "env", "fips", "local", "machine_id", "memfree_mb", "memory_mb", "mounts", "play_hosts",
			"processor", "processor_cores", "processor_count", "processor_threads_per_core", "python", "python_version", "selinux", "service_mgr",
			"swaptotal_mb", "user_dir", "user_id", "version",
		}, fact)
	}
	return slices.Contains([]string{"hostvars", "groups", "group_names", "vars", "omit", "role_path", "playbook_dir", "template_path", "template_host"}, name)
}

// table is a map that leaves out unknown facts.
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

// Of returns Ansible's variables for the facts of a machine.
func Of(host value.Map) value.Map {
	var facts, all table
	addSystem(&facts, host)
	addNetwork(&facts, host)
	for _, e := range facts.Map {
		all.Map = append(all.Map, value.Entry{Key: "ansible_" + e.Key, Value: e.Value})
	}
	all.add("ansible_facts", facts.Map)
	all.add("inventory_hostname", text(host, "hostname"))
	all.add("inventory_hostname_short", text(facts.Map, "hostname"))
	return all.Map
}

// capitalized returns Ansible's name of a system, a distribution or a family.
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
	t.add("kernel", text(host, "kernel"))
	for _, names := range [][2]string{{"processor_vcpus", "cpus"}, {"processor_nproc", "cpus"}, {"memtotal_mb", "memory_mb"}} {
		v, _ := host.At(names[1])
		t.add(names[0], v)
	}
	if kind := text(host, "virtualization"); kind != "" {
		t.add("virtualization_type", kind)
		t.add("virtualization_role", "guest")
	} else {
		t.add("virtualization_type", "NA")
		t.add("virtualization_role", "NA")
	}
}

func addNetwork(t *table, host value.Map) {
	short, _, _ := strings.Cut(text(host, "hostname"), ".")
	t.add("hostname", short)
	t.add("nodename", text(host, "hostname"))
	if fqdn := cmp.Or(text(host, "fqdn"), text(host, "hostname")); fqdn != "" {
		_, domain, _ := strings.Cut(fqdn, ".")
		t.add("fqdn", fqdn)
		t.Map = append(t.Map, value.Entry{Key: "domain", Value: domain})
	}
	interfaces := at[value.Map](host, "interfaces")
	names := []any{}
	for _, name := range interfaces.Keys() {
		names = append(names, name)
		t.add(strings.NewReplacer("-", "_", ":", "_").Replace(name), describeInterface(name, at[value.Map](interfaces, name)))
	}
	t.add("interfaces", names)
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

// describeAddress returns an address with its network, and whether the interface has it.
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

func listAddresses(interfaces value.Map, ipv4 bool) []any {
	list := []any{}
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
