package joblog

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
)

// alterations has what a Passthrough has reported about its changes to standard output. It is safe for concurrent use.
type alterations struct {
	mu    sync.Mutex
	noted map[string]bool // the printed notes
	err   error           // about the first command whose redirected output has not arrived whole
}

// sniffBytes is how much of the start of an output is searched for a NUL, which marks it as binary.
const sniffBytes = 8000

// comparison compares one attempt's standard output with the text that settle has passed on.
type comparison struct {
	original, redacted checksum
	isBinary           bool
	isEscaped          bool // CommandEscaper has disabled a command of GitHub or GitLab
	isWithheld         bool // by sensitive or logoutput: false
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

// describeLoss returns why the output is no use as data, or "". Mixed text does not count, because it is usually a log.
func (c *comparison) describeLoss() string {
	const advice = "; for a log, add 2>&1; for the exact bytes, secrets included, use --raw"
	switch {
	case c.isWithheld && c.original.size > 0:
		return "it has run, but sensitive or logoutput: false withholds its redirected output" + advice
	case c.original != c.redacted:
		return "it has run, but settle has hidden a secret in its redirected output" + advice
	case c.isBinary && c.followsOutput:
		return "its binary output is corrupt, because it also has what a failed attempt wrote" + retryAdvice
	case c.isBinary && c.hasPrefix:
		return "its binary output is corrupt, because settle marked its lines in a parallel run; use --parallel 1"
	}
	return ""
}

const retryAdvice = "; a command with tries should write to a file itself"

// listNotes returns a note for each change to the output. isData is false for a log, which may mix several outputs.
func (c *comparison) listNotes(isData bool) (notes []string) {
	if c.original != c.redacted && !c.isWithheld {
		notes = append(notes, "settle has hidden a secret in its standard output")
	}
	if c.isEscaped {
		notes = append(notes, "settle has disabled a command of the CI runner in its standard output")
	}
	if c.followsOutput && isData {
		notes = append(notes, "its standard output also has what a failed attempt wrote"+retryAdvice)
	}
	if c.hasPrefix && isData {
		notes = append(notes, "settle has marked the lines of its standard output in a parallel run")
	}
	return notes
}

// check records an error if the finished attempt a has lost redirected output. It prints a note about any other change,
// also under -q. The output of a command with an undo command counts as a log, because such a command is no dump.
func (p *Passthrough) check(a *shownAttempt) {
	if p.Target == ToPerson {
		return
	}
	r := &p.alterations
	r.mu.Lock()
	defer r.mu.Unlock()
	isData := p.Target == Redirected && !p.HasUndoCommand(a.id)
	if loss := a.comparison.describeLoss(); isData && loss != "" {
		r.err = cmp.Or(r.err, fmt.Errorf("%s: %s", a.id, loss))
		return
	}
	if r.noted == nil {
		r.noted = map[string]bool{}
	}
	for _, note := range a.comparison.listNotes(isData) {
		if note = "note: " + escape.Text(a.id) + ": " + note; !r.noted[note] {
			r.noted[note] = true
			p.Console.PrintText(note)
		}
	}
}

// FindLoss returns why the redirected output so far has not arrived whole, or nil.
func (p *Passthrough) FindLoss() error {
	if p.Target != Redirected {
		return nil
	}
	p.alterations.mu.Lock()
	err := p.alterations.err
	p.alterations.mu.Unlock()
	switch {
	case err != nil, p.Stdout.IsWritable():
		return err
	case p.Stdout.Err() != nil:
		return errors.New("the redirected output is incomplete")
	}
	return errors.New("the redirected output is incomplete, because its reader has ended")
}
