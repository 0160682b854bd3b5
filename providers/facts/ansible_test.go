package facts

import (
	"runtime"
	"strings"
	"testing"
)

func TestTheFullNameForAnsibleIsThatOfTheAddress(t *testing.T) {
	for hosts, want := range map[string]string{
		"127.0.0.1 localhost\n127.0.1.1 web1.example.org web1\n":      "web1.example.org",
		"127.0.0.1 localhost\n127.0.1.1 web1 web1.example.org\n":      "web1.example.org",
		"127.0.0.1 localhost\n127.0.0.1 web1.example.org web1\n":      "localhost",
		"127.0.0.1 localhost localhost.localdomain web1 # a.b\n":      "localhost.localdomain",
		"#10.0.0.1 old.example.org web1\n10.0.0.1\n10.0.0.1 WEB1\r\n": "WEB1",
	} {
		if got := chooseFullName(reverseInHosts(hosts, "web1")); got != want {
			t.Errorf("%q: got %q, want %q", hosts, got, want)
		}
	}
	if got := reverseInHosts("127.0.0.1 localhost\n", "web1"); got != nil {
		t.Errorf("without a line: got %q", got)
	}
}

func TestFactsForAnsible(t *testing.T) {
	if runtime.GOARCH == "s390x" {
		t.Skip("processors are not counted here")
	}
	socket := func(id string) string {
		return strings.Repeat("processor\t: 0\nphysical id\t: "+id+"\nsiblings\t: 6\ncpu cores\t: 3\n\n", 6)
	}
	metal := map[string]string{
		"proc/cpuinfo": socket("0") + socket("1"), "proc/1/comm": "systemd\n", "proc/modules": "kvm_amd 1 0\nkvm 2 1\n",
		"etc/os-release": "ID=debian\nVERSION_ID=\"12\"\n", "etc/debian_version": "12.11\n", "etc/machine-id": "0abc\n",
	}
	cloud := map[string]string{
		"proc/cpuinfo": "processor : 0\n\nprocessor : 1\n", "proc/1/comm": "sleep\n", "sys/class/dmi/id/product_name": "OpenStack Nova\n",
		"etc/os-release": "ID=ubuntu\nVERSION_ID=\"24.04\"\n", "etc/debian_version": "trixie/sid\n",
	}
	for name, want := range map[string][2]any{
		"processor_count": {2, 2}, "processor_cores": {3, 1}, "processor_threads_per_core": {2, 1}, "processor_vcpus": {12, 2},
		"distribution_version": {"12.11", nil}, "distribution_minor_version": {"11", nil}, "service_mgr": {"systemd", nil}, "machine_id": {"0abc", nil},
		"virtualization_type": {"kvm", "openstack"}, "virtualization_role": {"host", "guest"}, "kernel": {nil, nil},
	} {
		if got := [2]any{readForAnsible(newRoot(metal), name), readForAnsible(newRoot(cloud), name)}; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
