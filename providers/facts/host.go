package facts

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	stdnet "net"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/shirou/gopsutil/v4/host"
	"github.com/shirou/gopsutil/v4/mem"
	"github.com/shirou/gopsutil/v4/net"
)

// nameLimit is how long the resolver may take to tell the full name.
const nameLimit = 2 * time.Second

// Host returns the facts that a manifest may use, by name: texts, ints,
// []any and map[string]any. It gathers no more than these, because every load of a
// manifest waits for them. Facts that the system does not provide are left out.
func Host(ctx context.Context) (map[string]any, error) {
	return inTime(ctx, ofHost)
}

func ofHost(ctx context.Context) map[string]any {
	facts := map[string]any{
		"os": runtime.GOOS, "arch": runtime.GOARCH,
		"cpus": runtime.NumCPU(), // those that we may use, as nproc counts
	}
	add := func(name, value string, err error) {
		if err == nil && value != "" {
			facts[name] = value
		}
	}
	full := make(chan string, 1)
	name, err := os.Hostname()
	add("hostname", name, err)
	go func() { full <- fullName(ctx, name) }()

	distribution, family, version, err := platform(ctx)
	add("distribution", distribution, err)
	add("family", family, err)
	add("version", version, err)
	root := os.DirFS("/")
	facts["codename"] = codename(root)
	first, _, _ := strings.Cut(version, ".")
	if major, err := strconv.Atoi(first); err == nil {
		facts["major"] = major
	}
	kernel, err := host.KernelVersionWithContext(ctx)
	add("kernel", kernel, err)
	arch, err := host.KernelArch()
	add("arch", architecture(arch), err)
	system, role, _ := host.VirtualizationWithContext(ctx) // "" with an error
	facts["virtualization"] = virtualization(root, system, role)
	if m, err := mem.VirtualMemoryWithContext(ctx); err == nil {
		facts["memory_mb"] = int(m.Total >> 20)
	}
	if list, err := net.InterfacesWithContext(ctx); err == nil {
		facts["interfaces"] = interfaces(list)
		add("ipv4", defaultIPv4(root, list), nil)
	}
	add("ipv6", defaultIPv6(root), nil)
	add("fqdn", <-full, nil)
	return facts
}

// Family returns the family of distributions that this system belongs to, such as debian or
// rhel: the fact host.family. It returns "" when the family is not known.
func Family(ctx context.Context) string {
	_, family, _, _ := platform(ctx) // "" with an error
	return family
}

// platform returns the name, the family and the version of the distribution. It prefers
// /etc/os-release, because gopsutil would run lsb_release, and a plan runs nothing.
func platform(ctx context.Context) (distribution, family, version string, err error) {
	for _, file := range []string{"/etc/os-release", "/usr/lib/os-release"} {
		if data, err := os.ReadFile(file); err == nil {
			if distribution, family, version = release(string(data)); distribution != "" {
				return distribution, family, version, nil
			}
		}
	}
	return host.PlatformInformationWithContext(ctx)
}

// families maps a distribution to its family. Other distributions name these in ID_LIKE.
var families = map[string]string{
	"debian": "debian", "ubuntu": "debian", "rhel": "rhel", "centos": "rhel", "fedora": "rhel", "suse": "suse", "opensuse": "suse",
}

// codename returns the name of the release, such as bookworm, and "" where releases have none.
func codename(root fs.FS) string {
	values := parseRelease(cmp.Or(readText(root, "etc/os-release"), readText(root, "usr/lib/os-release")))
	return cmp.Or(values["VERSION_CODENAME"], values["UBUNTU_CODENAME"])
}

// parseRelease returns the values in an os-release file.
func parseRelease(text string) map[string]string {
	values := map[string]string{}
	for line := range strings.Lines(text) {
		if key, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok {
			values[key] = strings.Trim(value, `"'`)
		}
	}
	return values
}

// release reads an os-release file.
func release(text string) (id, family, version string) {
	values := parseRelease(text)
	id, family = values["ID"], values["ID"]
	like := strings.Fields(values["ID_LIKE"])
	if len(like) > 0 {
		family = like[0]
	}
	for _, name := range append([]string{id}, like...) {
		if known, ok := families[name]; ok {
			return id, known, values["VERSION_ID"]
		}
	}
	return id, family, values["VERSION_ID"]
}

// architecture returns Go's name of the machine's architecture. runtime.GOARCH would be that
// of this program, which may differ.
func architecture(machine string) string {
	switch {
	case machine == "x86_64":
		return "amd64"
	case machine == "aarch64":
		return "arm64"
	case strings.HasPrefix(machine, "arm") && machine != "arm64":
		return "arm"
	case len(machine) == len("i686") && machine[0] == 'i' && strings.HasSuffix(machine, "86"):
		return "386"
	}
	return machine
}

// fullName asks the resolver for the name with its domain, as hostname -f does:
// /etc/hosts, then DNS. It is the short name where there is no other, and ""
// without an answer.
func fullName(ctx context.Context, name string) string {
	if full := findInHosts(readText(os.DirFS("/"), "etc/hosts"), name); full != "" {
		return preferFull(full, name)
	}
	if strings.Contains(name, ".") || name == "" {
		return name
	}
	ctx, stop := context.WithTimeout(ctx, nameLimit)
	defer stop()
	full, err := stdnet.DefaultResolver.LookupCNAME(ctx, name)
	var refused *stdnet.DNSError
	full = strings.TrimSuffix(full, ".")
	switch {
	case err == nil && strings.Contains(full, "."):
		return full
	case err == nil, errors.As(err, &refused) && refused.IsNotFound:
		return name
	}
	return ""
}

// preferFull returns the name that /etc/hosts gives, unless it says less than the host name does.
func preferFull(listed, name string) string {
	first, _, hasDot := strings.Cut(listed, ".")
	if strings.EqualFold(first, "localhost") && name != "localhost" || !hasDot && strings.Contains(name, ".") {
		return name
	}
	return listed
}

// findInHosts returns the first name on the first line of a hosts file that has a name, "" for none.
func findInHosts(hosts, name string) string {
	for line := range strings.Lines(hosts) {
		line, _, _ = strings.Cut(line, "#")
		if f := strings.Fields(line); len(f) > 1 && slices.ContainsFunc(f[1:], func(n string) bool { return strings.EqualFold(n, name) }) {
			return f[1]
		}
	}
	return ""
}

// interfaces lists the network interfaces by name: ipv4 and ipv6 are the first
// addresses that others can reach, without the length of their network.
func interfaces(list net.InterfaceStatList) map[string]any {
	all := map[string]any{}
	for _, i := range list {
		one := map[string]any{"mac": i.HardwareAddr, "mtu": i.MTU}
		addresses := []any{}
		for _, a := range i.Addrs {
			addresses = append(addresses, a.Addr)
			prefix, err := netip.ParsePrefix(a.Addr)
			if err != nil {
				continue
			}
			key := "ipv6"
			if prefix.Addr().Is4() {
				key = "ipv4"
			}
			if _, ok := one[key]; !ok && !prefix.Addr().IsLinkLocalUnicast() {
				one[key] = prefix.Addr().String()
			}
		}
		one["addresses"] = addresses
		all[i.Name] = one
	}
	return all
}
