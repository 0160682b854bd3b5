package facts

import (
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestMountsAreThoseOfDevicesAndServers(t *testing.T) {
	root := fstest.MapFS{
		"proc/self/mounts": {Data: []byte(`/dev/mapper/vg-root / ext4 rw 0 0
proc /proc proc rw 0 0
/dev/sdb /srv xfs ro 0 0
nas:/export /mnt/our\040files nfs4 rw,vers=4.2 0 0
/dev/sdc /srv ext4 rw 0 0
`)},
		"proc/self/mountinfo":   {Data: []byte("20 1 8:1 / / rw\n21 20 8:32 /data /srv rw\n")},
		"dev/mapper/vg-root":    {Mode: fs.ModeSymlink, Data: []byte("../dm-0")},
		"dev/disk/by-uuid/1a2b": {Mode: fs.ModeSymlink, Data: []byte("../../dm-0")},
	}
	want := []map[string]string{
		{"mount": "/", "device": "/dev/mapper/vg-root", "fstype": "ext4", "options": "rw", "uuid": "1a2b"},
		{"mount": "/srv", "device": "/dev/sdc", "fstype": "ext4", "options": "rw,bind"},
		{"mount": "/mnt/our files", "device": "nas:/export", "fstype": "nfs4", "options": "rw,vers=4.2", "uuid": "N/A"},
	}
	if diff := cmp.Diff(want, listMounts(root)); diff != "" {
		t.Error(diff)
	}
	if measured, _ := describeMounts(t.Context(), root).([]map[string]string); measured[0]["size_total"] == "" {
		t.Errorf("/ has no size: %v", measured)
	}
	if got := describeMounts(t.Context(), fstest.MapFS{}); got != nil {
		t.Errorf("got %v without a table of mounts", got)
	}
}

func TestSELinuxHasThePresentModeAndThatOfTheNextBoot(t *testing.T) {
	root := fstest.MapFS{
		"etc/selinux/config":        {Data: []byte("# SELINUX=disabled\nSELINUX=Enforcing\nSELINUXTYPE=mls\n")},
		"sys/fs/selinux/enforce":    {Data: []byte("0")},
		"sys/fs/selinux/policyvers": {Data: []byte("33\n")},
	}
	for isOn, want := range map[bool]map[string]string{
		false: {"status": "disabled"},
		true:  {"status": "enabled", "policyvers": "33", "config_mode": "enforcing", "mode": "permissive", "type": "mls"},
	} {
		if diff := cmp.Diff(want, describeSELinux(root, isOn)); diff != "" {
			t.Error(diff)
		}
	}
}
