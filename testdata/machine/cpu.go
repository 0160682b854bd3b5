//go:build linux

package machine

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// cpuRecord is the file from which .ci/timed reads the CPU time of the machines' daemons, or "".
var cpuRecord = os.Getenv("SETTLE_MACHINE_CPU")

// recordCPU appends to cpuRecord the CPU seconds of the stopped machine that the test's own times miss: daemons killed with
// the machine are not accounted to any parent. Errors are ignored, since no test depends on the figure.
func (m *Machine) recordCPU() {
	ended := m.holder.ProcessState
	if cpuRecord == "" || ended == nil {
		return
	}
	record, err := os.OpenFile(cpuRecord, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return
	}
	defer record.Close()
	missing := m.readGroupCPU() - ended.UserTime() - ended.SystemTime()
	_, _ = fmt.Fprintf(record, "%.3f\n", max(missing, 0).Seconds())
}

// readGroupCPU returns the CPU time of the machine's cgroup, or 0 without cgroup v2.
func (m *Machine) readGroupCPU() time.Duration {
	for _, group := range m.group {
		text, err := os.ReadFile(filepath.Join(group, "cpu.stat"))
		if err != nil {
			continue
		}
		var microseconds int64
		if _, err := fmt.Sscanf(string(text), "usage_usec %d", &microseconds); err == nil {
			return time.Duration(microseconds) * time.Microsecond
		}
	}
	return 0
}
