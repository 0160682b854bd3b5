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

// Data reports each change that settle makes to a task's standard output, if that is a file or a pipe of its own. Altered
// text may be a log, so it gets a note. Altered binary output is useless, so it fails the call. Data is safe for concurrent
// use.
type Data struct {
	Console *terminal.Console
	// MayBeLog is set for a pipe in CI, which settle cannot tell from the runner's pipe. Binary output then gets only the
	// note, because a deployment must not fail over a NUL in its log.
	MayBeLog bool

	mu      sync.Mutex
	checked []string // ids of the commands that have a note or an error
	err     error    // about the first command whose binary output was altered
}

// sniffBytes is how much of the start of an output is searched for a NUL, which marks it as binary.
const sniffBytes = 8000

// comparison compares one attempt's standard output with the text that settle has passed on.
type comparison struct {
	original, redacted checksum
	isBinary           bool
	isEscaped          bool
	hasPrefix          bool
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

// listPurposes returns why settle has altered the output. A prefix is expected in text, and does not count there.
func (c *comparison) listPurposes() (purposes []string) {
	if c.original != c.redacted {
		purposes = append(purposes, "to hide a secret")
	}
	if c.isEscaped {
		purposes = append(purposes, "to disable a command of the CI runner")
	}
	if c.hasPrefix && c.isBinary {
		purposes = append(purposes, "to mark its lines in a parallel run")
	}
	return purposes
}

// check prints a note, also under -q, or records an error, if the finished output of command id was altered. It does so
// once for each command. d may be nil.
func (d *Data) check(id string, c *comparison) {
	purposes := strings.Join(c.listPurposes(), " and ")
	if d == nil || purposes == "" {
		return
	}
	advice := "for the exact bytes, secrets included, use --raw"
	if d.MayBeLog {
		advice = "for the exact bytes, secrets included, redirect the output to a file before you use --raw"
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	isFirst := !slices.Contains(d.checked, id)
	d.checked = append(d.checked, id)
	switch {
	case c.isBinary && !d.MayBeLog:
		d.err = cmp.Or(d.err, fmt.Errorf("%s: settle has damaged its binary output %s; %s", id, purposes, advice))
	case isFirst:
		const format = "note: %s: settle has altered its standard output %s; %s"
		d.Console.PrintText(fmt.Sprintf(format, escape.Text(id), purposes, advice))
	}
}

// Err returns an error if binary output was altered. d may be nil.
func (d *Data) Err() error {
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.err
}
