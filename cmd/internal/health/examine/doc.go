// Package examine is the work of settle status and settle check on one host. It loads no resource, and takes no lock.
//
// [ReadStatus] derives a status from the state, and writes nothing. status.go decides the state of the host and the exit
// code, timer.go how its timer is doing, and repairs.go what counts as repaired.
//
// [FindFaults] asks the questions that the last apply has stored, and writes only its own answers. ask.go asks, access.go
// repeats the test of the key access, and runs.go adds the faults of the runs and gives one fault for each cause.
// resources/questions.go leads to the types that answer.
package examine
