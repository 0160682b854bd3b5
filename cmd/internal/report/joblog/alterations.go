package joblog

import (
	"bytes"
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
)

// AlterationReporter reports each change that settle makes to a task's standard output, if that is a file or a pipe of its
// own. Altered text may be a log, so it gets a note. Altered binary output is useless, so it fails the call. It is safe for
// concurrent use.
type AlterationReporter struct {
	Console *terminal.Console
	// MayBeLog is set for a pipe in CI, which settle cannot tell from the runner's pipe. Binary output then gets only the
	// note, because a deployment must not fail over a NUL in its log.
	MayBeLog bool
	IsFile   bool // standard output is a regular file
	// MayTurnOffCI is set for a runner that loses nothing under --ci none. GitHub would lose its masks.
	MayTurnOffCI bool

	mu              sync.Mutex
	reported        []topic // those that have a note or an error
	hasNotedCommand bool    // see HasNotedCommand
	err             error   // about the first command whose binary output was altered
}

// topic is what a note is about: settle's changes to the output of a command, or the output of its failed attempts.
type topic struct {
	id      string
	isRetry bool
}

// sniffBytes is how much of the start of an output is searched for a NUL, which marks it as binary.
const sniffBytes = 8000

// comparison compares one attempt's standard output with the text that settle has passed on.
type comparison struct {
	original, redacted checksum
	isBinary           bool
	isEscaped          bool
	hasPrefix          bool
	followsOutput      bool // an earlier attempt has written to standard output too
}

type checksum struct {
	size int64
	crc  uint32
}

func (c *checksum) add(chunk []byte) {
	c.size += int64(len(chunk))
	c.crc = crc32.Update(c.crc, crc32.IEEETable, chunk)
}

// Write calls add, and never fails.
func (c *checksum) Write(chunk []byte) (int, error) {
	c.add(chunk)
	return len(chunk), nil
}

// addOriginal records a chunk as the command has written it.
func (c *comparison) addOriginal(chunk []byte) {
	if left := sniffBytes - c.original.size; left > 0 && bytes.IndexByte(chunk[:min(int(left), len(chunk))], 0) >= 0 {
		c.isBinary = true
	}
	c.original.add(chunk)
}

// follow records whether an earlier attempt of the command has written to standard output, and inherits its isBinary.
func (c *comparison) follow(previous *comparison) {
	c.followsOutput, c.isBinary = previous.followsOutput || previous.original.size > 0, previous.isBinary
}

// alteration is one kind of change to an output, in the words of the note and of the error.
type alteration struct{ purpose, cause string }

// listAlterations returns how settle has changed the output. A prefix in piped text does not count, because the reader is
// usually a pager or a log.
func (r *AlterationReporter) listAlterations(c *comparison) (all []alteration) {
	if c.original != c.redacted {
		all = append(all, alteration{"to hide a secret", "replaced a secret in it"})
	}
	if c.isEscaped {
		all = append(all, alteration{"to disable a command of the CI runner", "disabled a command of the CI runner in it"})
	}
	if c.hasPrefix && (c.isBinary || r.IsFile) {
		all = append(all, alteration{"to mark its lines in a parallel run", "marked its lines in a parallel run"})
	}
	return all
}

// advise returns how to get the output of command id unaltered. It names --force, because the command may be up to date now.
func (r *AlterationReporter) advise(id string, c *comparison) string {
	advice := "for the exact bytes, secrets included, "
	if r.MayBeLog {
		advice += "redirect the output to a file, and "
	}
	advice += "repeat the call for only " + escape.Text(strings.TrimPrefix(id, "exec#")) + ", with --raw --force"
	if c.isEscaped && r.MayTurnOffCI {
		advice += "; to allow the runner's commands, use --ci none"
	}
	return advice
}

// check prints a note, also under -q, or records an error, if the finished output of command id was altered. It does so
// once for each command. r may be nil.
func (r *AlterationReporter) check(id string, c *comparison) {
	if r == nil {
		return
	}
	var purposes, causes []string
	for _, a := range r.listAlterations(c) {
		purposes, causes = append(purposes, a.purpose), append(causes, a.cause)
	}
	if len(purposes) == 0 {
		return
	}
	message := "settle has altered its standard output " + strings.Join(purposes, " and ")
	if c.isBinary {
		message = "its binary output is corrupt, because settle " + strings.Join(causes, " and ")
	}
	r.report(topic{id: id}, message+"; "+r.advise(id, c), c)
}

// checkRetry reports that a failed attempt has written to standard output before the finished attempt c, unless that stream
// may be a CI log. r may be nil.
func (r *AlterationReporter) checkRetry(id string, c *comparison) {
	if r == nil || r.MayBeLog || !c.followsOutput {
		return
	}
	message := "its standard output also has what a failed attempt wrote"
	if c.isBinary {
		message = "its binary output is corrupt, because it also has what a failed attempt wrote"
	}
	r.report(topic{id: id, isRetry: true}, message+"; a command with tries should write to a file itself", c)
}

// report records an error for binary output, and otherwise prints the first note about a topic.
func (r *AlterationReporter) report(t topic, message string, c *comparison) {
	r.mu.Lock()
	defer r.mu.Unlock()
	isFirst := !slices.Contains(r.reported, t)
	r.reported = append(r.reported, t)
	switch {
	case c.isBinary && !r.MayBeLog:
		r.err = cmp.Or(r.err, fmt.Errorf("%s: %s", t.id, message))
	case isFirst:
		r.Console.PrintText("note: " + escape.Text(t.id) + ": " + message)
		r.hasNotedCommand = r.hasNotedCommand || c.isEscaped
	}
}

// HasNotedCommand reports whether a note has said that settle disabled a command of the CI runner. r may be nil.
func (r *AlterationReporter) HasNotedCommand() bool {
	if r == nil {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.hasNotedCommand
}

// Err returns an error if binary output was altered. r may be nil.
func (r *AlterationReporter) Err() error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}
