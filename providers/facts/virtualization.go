package facts

import (
	"io/fs"
	"slices"
	"strings"
)

// firmwareNames maps hypervisor names in the DMI tables to values of the virtualization fact.
var firmwareNames = [][2]string{
	{"KVM", "kvm"},
	{"QEMU", "kvm"},
	{"OpenStack", "kvm"},
	{"Amazon EC2", "kvm"},
	{"Google Compute Engine", "kvm"},
	{"VMware", "vmware"},
	{"VirtualBox", "vbox"},
	{"Xen", "xen"},
	{"Virtual Machine", "hyperv"},
	{"Parallels", "parallels"},
	{"BHYVE", "bhyve"},
}

// virtualization returns the innermost kind of container or virtual machine that this system runs in, or "" on bare metal.
// system and role come from gopsutil, which fails to detect most guests.
func virtualization(root fs.FS, system, role string) string {
	exists := func(name string) bool {
		_, err := fs.Stat(root, name)
		return err == nil
	}
	switch manager := readText(root, "run/systemd/container"); {
	case exists(".dockerenv"):
		return "docker"
	case exists("run/.containerenv"):
		return "podman"
	case role == "guest" && slices.Contains([]string{"docker", "lxc", "openvz", "rkt"}, system):
		return system
	case manager != "":
		return manager
	case role == "guest" && system != "":
		return system
	case system == "xen": // dom0, which controls the hardware
		return ""
	}
	return hypervisor(root)
}

// hypervisor returns the kind of virtual machine, "other" for an unknown one, and "" for none.
func hypervisor(root fs.FS) string {
	product := readText(root, "sys/class/dmi/id/product_name")
	firmware := product + "\n" + readText(root, "sys/class/dmi/id/sys_vendor")
	for _, name := range firmwareNames {
		if strings.Contains(firmware, name[0]) && !strings.Contains(product, ".metal") { // clouds also offer bare-metal instances
			return name[1]
		}
	}
	switch {
	case strings.Contains(readText(root, "sys/devices/system/clocksource/clocksource0/available_clocksource"), "kvm-clock"):
		return "kvm"
	case slices.Contains(strings.Fields(readFirstProcessor(root)), "hypervisor"):
		return "other"
	}
	return ""
}

func readFirstProcessor(root fs.FS) string {
	first, _, _ := strings.Cut(readText(root, "proc/cpuinfo"), "\n\n")
	return first
}
