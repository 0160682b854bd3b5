package facts

import (
	"fmt"
	"io/fs"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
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

func TestPythonIsFoundWithoutRunningIt(t *testing.T) {
	link := func(target string) *fstest.MapFile {
		return &fstest.MapFile{Mode: fs.ModeSymlink, Data: []byte(target)}
	}
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	for want, root := range map[string]fstest.MapFS{
		"/usr/bin/python3 3.11.2": {"usr/bin/python3": link("python3.11"), "usr/bin/python3.11": file("3.11\x003.11.2\x00")},
		"/usr/bin/python3 3.12":   {"usr/bin/python3": link("/opt/python3.12"), "opt/python3.12": file("3.12.0rc1\x00")},
		"/usr/libexec/platform-python 3.6.8": {
			"etc/os-release": file(`PLATFORM_ID="platform:el8"`), "usr/libexec/platform-python": link("./platform-python3.6"),
			"usr/libexec/platform-python3.6": file(""), "usr/lib64/libpython3.6m.so.1.0": file("3.6.8\x00"),
		},
		" ": {"usr/bin/python3": link("python3.11")},
	} {
		if executable, version := findPython(root); executable+" "+version != want {
			t.Errorf("got %s %s, want %s", executable, version, want)
		}
	}
}

func TestAnExecutableLocalFactIsAnError(t *testing.T) {
	root := fstest.MapFS{
		localFacts + "/app.fact": {Data: []byte("{}")}, localFacts + "/run.fact": {Mode: 0o755},
		localFacts + "/.old.fact": {}, localFacts + "/README": {},
	}
	const want = "map[app:{} run:/etc/ansible/facts.d/run.fact is a program, which settle does not run]"
	if got := fmt.Sprint(readForAnsible(root, "local")); got != want {
		t.Errorf("got %s", got)
	}
	if got := fmt.Sprint(readForAnsible(fstest.MapFS{}, "local")); got != "map[]" {
		t.Errorf("without the directory: got %s", got)
	}
}
