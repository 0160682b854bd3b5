// Package examine implements `settle status` and `settle check` on one host. cmd/settle calls it. It loads no resources and
// takes no lock.
//
// [ReadStatus] derives a status from the state directory, and writes nothing. status.go chooses the host state and exit
// code, timer.go checks the systemd timer, and repairs.go finds corrected drift.
//
// [FindFaults] runs the health checks ("questions") that the last apply stored, and writes only their results. ask.go runs
// them through resources/servers/questions.go, access.go repeats the `access` login test, and runs.go adds faults from past runs
// and merges faults that share a cause.
package examine
