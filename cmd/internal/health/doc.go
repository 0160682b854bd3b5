// Package health defines the data of `settle status` and `settle check`. It does no I/O. Package run stores the data,
// cli/examine reads it on a host, and report/render formats it. Start in status.go or questions.go.
//
// A "question" is a stored health check: a check, an alert, a service or an object with `health`. A "fault" is a current
// problem that needs a person. The data passes through the host's state directory:
//   - An apply stores the [Questions], as chosen by [Apply.Update].
//   - `settle check` runs them, inspects past runs, returns [Faults] and stores its [Answers].
//   - `settle status` runs no checks. It returns a [Status] with the last apply's outcome and the last faults.
//
// Package timer is separate because run and the reports import this one. Over ssh, the controller receives
// each host's result as JSON.
//
// Questions and Answers are stored, and the JSON of Status and Faults is public, so existing keys must not change.
package health
