package facts

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/shirou/gopsutil/v4/disk"

	"github.com/settle-cm/settle/providers/internal/mounttable"
)

// describeMounts returns the Ansible fact mounts, or nil. It omits free space, which changes from call to call.
func describeMounts(ctx context.Context, root fs.FS) any {
	mounts := listMounts(root)
	if mounts == nil {
		return nil
	}
	measured, err := inTime(ctx, func(ctx context.Context) []map[string]string {
		for _, m := range mounts {
			if usage, err := disk.UsageWithContext(ctx, m["mount"]); err == nil {
				m["size_total"] = strconv.FormatUint(usage.Total, 10)
			}
		}
		return mounts
	})
	if err != nil { // a mount hangs, and the stuck goroutine still owns the first list
		return listMounts(root)
	}
	return measured
}

// listMounts returns the mounts of devices and network file systems, or nil if the kernel does not list them.
func listMounts(root fs.FS) []map[string]string {
	table := readText(root, "proc/self/mounts")
	if table == "" {
		return nil
	}
	mounts, bound, uuids := []map[string]string{}, findBindMounts(root), listUUIDs(root)
	for line := range strings.Lines(table) {
		f := strings.Fields(line)
		if len(f) < 4 || !isStorage(f[0]) || f[2] == "none" {
			continue
		}
		m := map[string]string{"device": mounttable.Unescape(f[0]), "mount": mounttable.Unescape(f[1]), "fstype": f[2], "options": mounttable.Unescape(f[3])}
		if bound[m["mount"]] { // misses paths with spaces, as Ansible does
			m["options"] += ",bind"
		}
		if uuid := uuids[followDevice(root, m["device"])]; uuid != "" {
			m["uuid"] = uuid
		} else if !strings.HasPrefix(m["device"], "/dev/") {
			m["uuid"] = "N/A"
		}
		if i := slices.IndexFunc(mounts, func(below map[string]string) bool { return below["mount"] == m["mount"] }); i >= 0 {
			mounts[i] = m
		} else {
			mounts = append(mounts, m)
		}
	}
	return mounts
}

func isStorage(device string) bool {
	return device[0] == '/' || device[0] == '\\' || strings.Contains(device, ":/")
}

// findBindMounts returns the mount points that show only a part of their file system.
func findBindMounts(root fs.FS) map[string]bool {
	bound := map[string]bool{}
	for line := range strings.Lines(readText(root, "proc/self/mountinfo")) {
		if f := strings.Fields(line); len(f) > 4 && f[3] != "/" {
			bound[f[4]] = true
		}
	}
	return bound
}

// listUUIDs maps each device to the UUID of its file system.
func listUUIDs(root fs.FS) map[string]string {
	uuids := map[string]string{}
	links, _ := fs.ReadDir(root, "dev/disk/by-uuid") // missing on a machine without udev
	for _, link := range links {
		uuids[followDevice(root, "/dev/disk/by-uuid/"+link.Name())] = link.Name()
	}
	return uuids
}

// followDevice resolves a udev symlink to its device. Any other name is returned unchanged.
func followDevice(root fs.FS, device string) string {
	target, err := fs.ReadLink(root, strings.TrimPrefix(device, "/"))
	if err != nil {
		return device
	}
	return path.Join(path.Dir(device), target)
}
