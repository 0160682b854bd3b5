package facts

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"os/user"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/providers/internal/selinux"
)

// ListForAnsible returns the fact names that ForAnsible supports.
func ListForAnsible() []string {
	return strings.Fields(`fqdn local mounts selinux machine_id service_mgr python python_version distribution_version distribution_minor_version
		processor_count processor_cores processor_threads_per_core processor_vcpus virtualization_type virtualization_role
		env fips user_id user_dir`)
}

// ForAnsible returns the Ansible fact with the given name, for facts that cannot be derived from Host. It returns nil for
// other names, and if the value is unavailable. The result is a string or an int, except:
//   - python is a map[string]string with executable and version.
//   - local is an error, or a map[string]any from each file name in facts.d to its content or an error.
//   - selinux and env are a map[string]string, and mounts is a list of such maps.
func ForAnsible(ctx context.Context, name string) any {
	root := os.DirFS("/")
	if name == "mounts" {
		return describeMounts(ctx, root)
	}
	if name == "env" || name == "user_id" || name == "user_dir" {
		return describeLogin(name)
	}
	if name != "fqdn" {
		return readForAnsible(root, name)
	}
	host, err := os.Hostname()
	if err != nil {
		return nil
	}
	return findFullNameForAnsible(ctx, host)
}

// describeLogin returns the facts about the user who runs settle. env contains only variables that are the same under a
// timer and in a shell, so that rendered files do not depend on how the run was started.
func describeLogin(name string) any {
	me, err := user.LookupId(strconv.Itoa(os.Geteuid()))
	switch {
	case err != nil:
		return nil
	case name == "user_id":
		return me.Username
	case name == "user_dir":
		return me.HomeDir
	}
	return map[string]string{"HOME": me.HomeDir, "USER": me.Username, "LOGNAME": me.Username, "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
}

// findFullNameForAnsible returns Ansible's fqdn for a host name, or nil.
func findFullNameForAnsible(ctx context.Context, host string) any {
	names := reverseInHosts(readText(os.DirFS("/"), "etc/hosts"), host)
	if names == nil {
		var err error
		if names, err = reverseInDNS(ctx, host); err != nil {
			return nil
		}
	}
	return chooseFullName(names)
}

func readForAnsible(root fs.FS, name string) any {
	var text string
	switch name {
	case "processor_count", "processor_cores", "processor_threads_per_core", "processor_vcpus":
		if n := countProcessors(root)[name]; n > 0 {
			return n
		}
	case "distribution_version":
		text = pointRelease(root)
	case "distribution_minor_version":
		_, text, _ = strings.Cut(pointRelease(root), ".")
	case "selinux":
		return describeSELinux(root, selinux.IsOn())
	case "local":
		return readLocalFacts(root)
	case "python", "python_version":
		return describePython(root, name)
	case "service_mgr":
		if readText(root, "proc/1/comm") == "systemd" {
			text = "systemd"
		}
	case "fips":
		text = cmp.Or(readText(root, "proc/sys/crypto/fips_enabled"), "0")
	case "machine_id":
		text = cmp.Or(readText(root, "var/lib/dbus/machine-id"), readText(root, "etc/machine-id"))
	case "virtualization_type":
		text, _ = virtualizationForAnsible(root)
	case "virtualization_role":
		_, text = virtualizationForAnsible(root)
	}
	if text == "" {
		return nil
	}
	return text
}

// pointRelease returns Debian's version including the point release, which os-release omits. It returns "" on other
// distributions.
func pointRelease(root fs.FS) string {
	id, _, version := release(cmp.Or(readText(root, "etc/os-release"), readText(root, "usr/lib/os-release")))
	if full := readText(root, "etc/debian_version"); id == "debian" && strings.HasPrefix(full, version+".") {
		return full
	}
	return ""
}

// virtualizationForAnsible detects the two cases that Ansible distinguishes and Host does not: an OpenStack guest, and a
// bare-metal KVM host.
func virtualizationForAnsible(root fs.FS) (kind, role string) {
	switch ours := virtualization(root, "", ""); {
	case ours == "kvm" && strings.HasPrefix(readText(root, "sys/class/dmi/id/product_name"), "OpenStack"):
		return "openstack", "guest"
	case ours == "" && strings.Contains("\n"+readText(root, "proc/modules"), "\nkvm "):
		return "kvm", "host"
	}
	return "", ""
}

// countProcessors returns the number of sockets, cores per socket, threads per core and total threads, keyed by Ansible
// fact name.
func countProcessors(root fs.FS) map[string]int {
	if _, err := fs.Stat(root, "proc/xen"); err == nil || runtime.GOARCH == "s390x" { // Ansible counts differently on these platforms
		return nil
	}
	sockets, first, listed := map[string]bool{}, map[string]int{}, 0
	for line := range strings.Lines(readText(root, "proc/cpuinfo")) {
		key, value, _ := strings.Cut(line, ":")
		switch key, value = strings.TrimSpace(key), strings.TrimSpace(value); key {
		case "processor":
			listed++
		case "physical id":
			sockets[value] = true
		case "cpu cores", "siblings":
			n, _ := strconv.Atoi(value) // 0 counts as missing
			first[key] = cmp.Or(first[key], n)
		}
	}
	count, cores := cmp.Or(len(sockets), listed), cmp.Or(first["cpu cores"], 1)
	threads := cmp.Or(first["siblings"], 1) / cores
	return map[string]int{"processor_count": count, "processor_cores": cores, "processor_threads_per_core": threads, "processor_vcpus": count * cores * threads}
}

// chooseFullName returns the first name that contains a dot, or else the first name, like Python's getfqdn.
func chooseFullName(names []string) string {
	return names[max(0, slices.IndexFunc(names, func(name string) bool { return strings.Contains(name, ".") }))]
}

// reverseInHosts resolves name to an address in a hosts file, and returns the names on the first line with that address. It
// returns nil if name is not listed.
func reverseInHosts(hosts, name string) []string {
	first := map[string][]string{}
	for line := range strings.Lines(hosts) {
		line, _, _ = strings.Cut(line, "#")
		f := strings.Fields(line)
		if len(f) < 2 {
			continue
		}
		if first[f[0]] == nil {
			first[f[0]] = f[1:]
		}
		if slices.ContainsFunc(f[1:], func(n string) bool { return strings.EqualFold(n, name) }) {
			return first[f[0]]
		}
	}
	return nil
}

// reverseInDNS resolves name and returns the reverse DNS names of its address, or name itself if there are none.
func reverseInDNS(ctx context.Context, name string) ([]string, error) {
	ctx, stop := context.WithTimeout(ctx, nameLimit)
	defer stop()
	var names []string
	addresses, err := net.DefaultResolver.LookupHost(ctx, name)
	if len(addresses) > 0 {
		names, err = net.DefaultResolver.LookupAddr(ctx, addresses[0])
	}
	if refused, ok := errors.AsType[*net.DNSError](err); ok && refused.IsNotFound || err == nil && len(names) == 0 {
		return []string{name}, nil
	}
	for i := range names {
		names[i] = strings.TrimSuffix(names[i], ".")
	}
	return names, err
}
