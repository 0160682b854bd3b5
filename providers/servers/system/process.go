package system

import (
	"fmt"
	"os"
	"strings"
)

// DescribeProcess returns the pid and name of a running process, such as
// "pid 812 (unattended-upgr)". It returns "" when no process has this pid.
func DescribeProcess(pid int) string {
	comm, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid))
	if err != nil {
		return ""
	}
	return fmt.Sprintf("pid %d (%s)", pid, strings.TrimSpace(string(comm)))
}
