// Package server is the end of an ssh connection on the host: it keeps the program and the
// manifest's directory there, and exchanges orders and messages with the operator. A run does
// not depend on the connection: when that ends or hangs, the run goes on.
package server

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/model"
)

// ErrClosed says that the operator will send nothing more.
var ErrClosed = errors.New("the connection to the operator has ended")

// stallTime is how long a run waits for a connection that takes no data. After that it drops
// its progress until the connection takes data again.
const stallTime = 5 * time.Second

// Link is the connection to the operator.
type Link struct {
	orders  chan wire.Order
	lines   chan []byte
	written chan struct{}
	stalled atomic.Bool
	asking  sync.Mutex // an answer belongs to the last question
	renamed atomic.Pointer[strings.Replacer]
}

// Open begins to read orders and to write messages. A signal is passed on at once.
func Open(in io.Reader, out io.Writer, signal func(number int)) *Link {
	l := &Link{orders: make(chan wire.Order, 1), lines: make(chan []byte, 1024), written: make(chan struct{})}
	go l.read(bufio.NewReader(in), signal)
	go l.write(out)
	l.lines <- []byte("\n" + wire.Mark + "ready\n")
	return l
}

func (l *Link) read(in *bufio.Reader, signal func(number int)) {
	defer close(l.orders)
	for {
		var o wire.Order
		line, err := in.ReadBytes('\n')
		if err != nil || json.Unmarshal(line, &o) != nil {
			return
		}
		o.Site = make([]byte, o.SiteSize)
		if _, err := io.ReadFull(in, o.Site); err != nil {
			return
		}
		if o.Signal != 0 {
			signal(o.Signal)
		} else {
			l.orders <- o
		}
	}
}

// write joins the lines that wait, because ssh makes a packet of each write.
func (l *Link) write(out io.Writer) {
	var joined []byte
	for line := range l.lines {
		joined = append(joined, line...)
		if line == nil || len(l.lines) == 0 || len(joined) >= 32<<10 {
			_, _ = out.Write(joined) // the run goes on without its operator
			joined = joined[:0]
		}
		if line == nil {
			close(l.written)
		}
	}
}

// Close returns when all messages are written.
func (l *Link) Close() {
	l.lines <- nil // the channel stays open: a timer may still write output
	<-l.written
}

// Receive waits for the next order.
func (l *Link) Receive() (wire.Order, error) {
	o, ok := <-l.orders
	if !ok {
		return o, ErrClosed
	}
	return o, nil
}

// Send sends a message that must not be dropped.
func (l *Link) Send(m wire.Message) {
	text, err := json.Marshal(m)
	if err != nil {
		panic(err) // only a mistake in the declaration of our own types can fail
	}
	l.lines <- l.frame(string(text))
}

// Rename has later messages name the files of one directory by those of another. So a plan that
// runs in a copy of the site reports the paths of the apply.
func (l *Link) Rename(dir, as string) {
	if dir != "" && dir != as {
		l.renamed.Store(strings.NewReplacer(dir, as))
	}
}

func (l *Link) frame(message string) []byte {
	if renamed := l.renamed.Load(); renamed != nil {
		message = renamed.Replace(message)
	}
	return []byte(wire.Mark + message + "\n")
}

// Ask sends a message and waits for the answer.
func (l *Link) Ask(m wire.Message) (wire.Order, error) {
	l.asking.Lock()
	defer l.asking.Unlock()
	l.Send(m)
	return l.Receive()
}

// SendReport sends a report, one resource at a time: the operator accepts no long lines.
func (l *Link) SendReport(r model.Report, asks bool) {
	for i := range r.Resources {
		part := wire.Resource{Report: r.Resources[i], Presentation: r.Resources[i].Presentation}
		if i < len(r.Times) {
			part.Times = r.Times[i]
		}
		l.Send(wire.Message{Resource: &part})
	}
	r.Resources = nil
	l.Send(wire.Message{Report: &r, Asks: asks})
}

// offer sends a line of progress, unless the connection hangs.
func (l *Link) offer(key string, value []byte) {
	line := l.frame(`{"` + key + `":` + string(value) + "}")
	select {
	case l.lines <- line:
		l.stalled.Store(false)
		return
	default:
	}
	if !l.stalled.Load() {
		select {
		case l.lines <- line:
		case <-time.After(stallTime):
			l.stalled.Store(true)
		}
	}
}

// Events returns a writer for whole lines of -o jsonl.
func (l *Link) Events() io.Writer {
	return &lineWriter{func(line []byte) { l.offer("event", line) }}
}

// Log returns a writer for whole lines of the log.
func (l *Link) Log() io.Writer {
	return &lineWriter{func(line []byte) {
		text, _ := json.Marshal(string(line)) // every string has a JSON form
		l.offer("log", text)
	}}
}

type lineWriter struct{ write func(line []byte) }

func (w *lineWriter) Write(p []byte) (int, error) {
	for line := range bytes.Lines(p) {
		w.write(bytes.TrimSuffix(line, []byte("\n")))
	}
	return len(p), nil
}
