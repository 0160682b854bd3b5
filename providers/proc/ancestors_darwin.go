package proc

import (
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// findParent returns the parent of a process, or 0.
func findParent(pid int) int {
	p, err := unix.SysctlKinfoProc("kern.proc.pid", pid)
	if err != nil {
		return 0
	}
	return int(p.Eproc.Ppid)
}

// descriptorKinds has, for each flavor of proc_pidfdinfo, the bytes of its result that identify the object. Each result
// begins with a proc_fileinfo of 24 bytes and a vinfo_stat of 136 bytes; see <sys/proc_info.h>.
var descriptorKinds = []struct {
	name     string
	flavor   uintptr
	from, to int
}{
	{"pipe", 6, 160, 168},   // PROC_PIDFDPIPEINFO: pipe_handle
	{"socket", 3, 160, 168}, // PROC_PIDFDSOCKETINFO: soi_so
	{"file", 1, 24, 40},     // PROC_PIDFDVNODEINFO: from vst_dev to vst_ino
}

// identifyFile returns a string that is equal for descriptors of the same pipe, socket or file. It returns "" for a
// descriptor that is closed or hidden.
func identifyFile(pid, fd int) string {
	const callPIDFDInfo = 3 // PROC_INFO_CALL_PIDFDINFO
	var info [1024]byte
	for _, kind := range descriptorKinds {
		size, _, errno := syscall.Syscall6(syscall.SYS_PROC_INFO, callPIDFDInfo, uintptr(pid), kind.flavor, uintptr(fd),
			uintptr(unsafe.Pointer(&info)), uintptr(len(info)))
		if errno == 0 && int(size) >= kind.to {
			return kind.name + string(info[kind.from:kind.to])
		}
	}
	return ""
}

// isPipeToChild always reports false, because identifyFile differs for the two ends of a pipe.
func isPipeToChild(int, string) bool { return false }

// readEnvironBlock returns the arguments and the initial environment of a process, with a NUL after each entry. The
// system hides the environment of some processes.
func readEnvironBlock(pid int) []byte {
	block, _ := unix.SysctlRaw("kern.procargs2", pid)
	return block
}
