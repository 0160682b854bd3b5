// Package joblog logs the commands of `exec` resources in a CI job: a line when a command starts, and its output, either
// live or all at once if the command fails. --stream uses it outside CI too.
//
// A [Recorder] runs on the same machine as the commands. It decides which output is shown, and turns it into
// runinfo.LogEntry values. A [Printer] writes these entries to standard error. Package publish connects the two, directly
// or over ssh. settle task uses a [Passthrough] in place of both; in CI, only for the standard output of the named
// commands, which a [CommandEscaper] then makes safe for the runner.
package joblog

import (
	"math"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// activityInterval is the shortest time between two LogActivity entries of a command.
const activityInterval = time.Second

// liveEntryBytes is the size at which live output starts a new entry. A host queues up to 1,024 entries for a slow connection.
const liveEntryBytes = 4 << 10

// Recorder turns command output into log entries. It is safe for concurrent use.
type Recorder struct {
	Options runinfo.LogOptions
	Secrets *redact.Set // extra secrets to redact; the output arrives with declared secrets redacted

	mu      sync.Mutex
	running map[string]*attempt // the last attempt of each command, by id
}

// attempt is one run of a command.
type attempt struct {
	id     string
	number int
	emit   func(runinfo.LogEntry)

	kept       *headAndTail // output to print if the command fails; may be nil
	lastActive time.Time
}

// Start records the start of a command, and returns the function that receives its output.
// All entries of the command go to emit.
func (r *Recorder) Start(id string, mode model.OutputMode, emit func(runinfo.LogEntry)) func(chunk []byte, end bool) {
	a := &attempt{id: id, number: 1, emit: emit}
	if !r.Options.IsOn() {
		return a.noteActivity
	}
	r.register(a)
	emit(runinfo.LogEntry{Kind: runinfo.LogStart, ID: id, Attempt: a.number})
	var write func(chunk []byte, end bool)
	switch {
	case mode == model.OutputNever:
		return a.noteActivity
	case r.isLive(mode):
		write = a.newLineWriter(liveEntryBytes)
	case r.Options.InCI:
		a.kept = &headAndTail{}
		write = a.kept.write
	default:
		return a.noteActivity
	}
	filter := r.Secrets.Stream() // redact before truncating, which could split a secret
	return func(chunk []byte, end bool) {
		a.noteActivity(chunk, end)
		write(filter(chunk, end), end)
	}
}

// isLive reports whether output is printed while the command runs.
func (r *Recorder) isLive(mode model.OutputMode) bool {
	if r.Options.Quiet || mode == model.OutputNotLive {
		return false
	}
	return r.Options.Stream || mode == model.OutputAlways
}

// register numbers a and records it as its command's latest attempt.
func (r *Recorder) register(a *attempt) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running == nil {
		r.running = map[string]*attempt{}
	}
	if previous := r.running[a.id]; previous != nil {
		a.number = previous.number + 1
	}
	r.running[a.id] = a
}

// Finish is called when a resource has finished. If its command failed or was interrupted, Finish emits the buffered output
// of the last attempt. Nothing is printed if a retry succeeded.
func (r *Recorder) Finish(result *model.ResourceReport) {
	r.mu.Lock()
	a := r.running[result.ID]
	delete(r.running, result.ID)
	r.mu.Unlock()
	if a == nil || a.kept == nil {
		return
	}
	// Output is empty if the command succeeded but --strict failed the resource because of a warning.
	if result.Output != "" && (result.Status == model.Failed || result.Status == model.Interrupted) {
		a.newLineWriter(math.MaxInt)(a.kept.join(), true) // one entry, so that it is printed in one piece
	}
}

// noteActivity emits a rate-limited LogActivity entry, to show that the command is producing output. The final call (end)
// does not count.
func (a *attempt) noteActivity(_ []byte, end bool) {
	if !end && time.Since(a.lastActive) >= activityInterval {
		a.lastActive = time.Now()
		a.emit(runinfo.LogEntry{Kind: runinfo.LogActivity, ID: a.id})
	}
}

// newLineWriter returns a function that emits complete output lines as log entries. An entry is flushed after each chunk,
// or once it reaches entryBytes.
func (a *attempt) newLineWriter(entryBytes int) func(chunk []byte, end bool) {
	var lines []byte
	flush := func() {
		if len(lines) > 0 {
			a.emit(runinfo.LogEntry{Kind: runinfo.LogOutput, ID: a.id, Lines: string(lines)})
			lines = lines[:0]
		}
	}
	split := proc.SplitLines(func(line []byte) {
		lines = append(append(lines, line...), '\n')
		if len(lines) >= entryBytes {
			flush()
		}
	})
	return func(chunk []byte, end bool) {
		split(chunk, end)
		flush()
	}
}
