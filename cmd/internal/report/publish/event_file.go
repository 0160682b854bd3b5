package publish

import (
	"bufio"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// eventFile is a report file of the format jsonl. Events may need more memory than
// there is, so they are written at once. The file gets its name at the end.
type eventFile struct {
	file *outputFile // nil when it could not be opened
	buf  *bufio.Writer
	err  error
}

func newEventFile(path string) *eventFile {
	s, err := newOutputFile(path)
	if err != nil {
		return &eventFile{err: err}
	}
	return &eventFile{file: s, buf: bufio.NewWriter(s)}
}

// write appends a line. It is never split between two writes, since other programs
// may write to the same file.
func (e *eventFile) write(line []byte) {
	if e.err == nil && len(line) > e.buf.Available() {
		e.err = e.buf.Flush()
	}
	if e.err == nil {
		_, e.err = e.buf.Write(line)
	}
}

func (e *eventFile) close() error {
	if e.file == nil {
		return e.err
	}
	if e.err == nil {
		e.err = e.buf.Flush()
	}
	return e.file.close(e.err)
}

// redactEvent returns e with the secrets redacted in the same fields as in the history. It modifies nothing that e
// points to.
func redactEvent(e runinfo.Event, secrets *redact.Set) runinfo.Event {
	if e.Line != nil {
		e.Line = new(redactOutputLine(*e.Line, secrets))
	}
	if e.Resource != nil {
		e.Resource = secrets.RedactResource(e.Resource)
	}
	if e.Report != nil {
		e.Report = new(secrets.RedactReport(*e.Report))
	}
	return e
}

// escapedColor matches a colour code in the line of an event, where control characters are already escaped.
var escapedColor = model.Pattern(`\\x1b(\[[0-9;:]*[mK]|\(B)`)

// redactOutputLine redacts the line of an event. If a colour code splits a secret, the line loses its colour codes.
func redactOutputLine(line string, secrets *redact.Set) string {
	redacted := string(secrets.RedactLine([]byte(line)))
	if plain := escapedColor().ReplaceAllString(redacted, ""); plain != redacted {
		if hidden := secrets.Redact(plain); hidden != plain {
			return hidden
		}
	}
	return redacted
}
