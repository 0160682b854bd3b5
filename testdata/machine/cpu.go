//go:build linux

package machine

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// cpuRecord is the file from which .ci/timed reads the CPU time of the daemons, or "".
var cpuRecord = os.Getenv("SETTLE_MACHINE_CPU")

// recordCPU adds a line to cpuRecord after the machine has ended: the seconds of its control group
// that the test's own times lack. A daemon that ends with the machine is in no parent's times.
// No test fails for this figure, so errors are ignored.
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

// readGroupCPU returns the CPU time of the machine's control group. Only version 2 of control groups has that figure.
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
