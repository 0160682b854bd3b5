// Package server is the host's end of an ssh connection to the controller, the machine where the user started settle. It
// stores the settle binary and the project directory (the site) on the host, and exchanges the messages of package wire. A
// run continues if the connection ends or hangs.
//
// cmd/settle calls it from the hidden command wire.Command. Start at Accept, which returns a Guest: the command being run
// for the controller. Site manages the project files, and Login tests that ssh still works after a run.
package server

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// ErrClosed means that the controller will send nothing more.
var ErrClosed = errors.New("the connection to your machine has ended")

// stallTime is how long a run waits for a blocked connection. After that, progress messages are dropped until the
// connection accepts data again.
const stallTime = 5 * time.Second

// Link is the connection to the controller. If the controller reconnects, the new connection replaces the old one.
type Link struct {
	current   atomic.Pointer[line]
	signal    func(number int)
	signalled atomic.Bool // the controller sent a signal
	stalled   atomic.Bool
	asking    sync.Mutex // allows one outstanding query, because replies have no id
	renamed   atomic.Pointer[strings.Replacer]
}

// line is one connection of a Link.
type line struct {
	orders  chan wire.Order
	lines   chan []byte
	written chan struct{}
	heard   chan struct{} // signaled when a heartbeat arrives
	dead    chan struct{}
	drop    func() // closes dead
	beating sync.Once
	rest    *bufio.Reader // remaining input after a Rejoin order
}

// Open starts reading orders from in and writing messages to out. It calls signal as soon as the controller forwards a
// signal.
func Open(in io.Reader, out io.Writer, signal func(number int)) *Link {
	l := &Link{signal: signal}
	c := l.newLine(bufio.NewReader(in), out)
	l.current.Store(c)
	c.send([]byte("\n" + wire.Mark + "ready\n"))
	return l
}

func (l *Link) newLine(in *bufio.Reader, out io.Writer) *line {
	c := &line{orders: make(chan wire.Order, 1), lines: make(chan []byte, 1024), written: make(chan struct{}), heard: make(chan struct{}, 1), dead: make(chan struct{}), rest: in}
	c.drop = sync.OnceFunc(func() { close(c.dead) })
	go l.read(c, in)
	go c.write(out)
	return c
}

func (l *Link) read(c *line, in *bufio.Reader) {
	defer close(c.orders)
	for {
		var o wire.Order
		text, err := in.ReadBytes('\n')
		if err != nil || json.Unmarshal(text, &o) != nil {
			return
		}
		switch {
		case o.SiteSize > 0:
			if c.passSite(o, in) != nil {
				return
			}
		case o.Signal != 0:
			l.signalled.Store(true)
			l.signal(o.Signal)
		case o.Beat:
			notify(c.heard)
		case o.Rejoin != nil:
			c.orders <- o
			return
		default:
			c.orders <- o
		}
	}
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// write sends queued lines in batches, because ssh makes a packet for each write.
func (c *line) write(out io.Writer) {
	var joined []byte
	for text := range c.lines {
		joined = append(joined, text...)
		if text == nil || len(c.lines) == 0 || len(joined) >= 32<<10 {
			_, _ = out.Write(joined) // the run continues without the controller
			joined = joined[:0]
		}
		if text == nil {
			close(c.written)
		}
	}
}

func (c *line) send(text []byte) {
	select {
	case c.lines <- text:
	case <-c.dead:
	}
}

// beat sends heartbeats, and drops the connection if the controller's heartbeats stop. sshd may keep a dead connection open
// for many minutes. It returns when the connection is dead, and may be called more than once.
func (c *line) beat(b wire.Beat) { c.beating.Do(func() { c.exchangeBeats(b) }) }

func (c *line) exchangeBeats(b wire.Beat) {
	silence := time.AfterFunc(b.Silence(), c.drop)
	for tick := time.Tick(time.Duration(b)); ; {
		select {
		case <-c.heard:
			silence.Reset(b.Silence())
		case <-tick:
			if len(c.lines) == 0 { // any queued message also serves as a heartbeat
				c.send([]byte(wire.Mark + `{"beat":true}` + "\n"))
			}
		case <-c.dead:
			return
		}
	}
}

// Close waits until all messages are written, or the connection is dead.
func (l *Link) Close() {
	c := l.current.Load()
	c.send(nil) // do not close the channel: a timer may still write output
	select {
	case <-c.written:
	case <-c.dead:
	}
}

// Receive waits for the controller's next order.
func (l *Link) Receive() (wire.Order, error) {
	return l.current.Load().receive(context.Background()) //nolint:forbidigo // the end of the connection ends it
}

func (c *line) receive(ctx context.Context) (wire.Order, error) {
	select {
	case o, ok := <-c.orders:
		if ok {
			return o, nil
		}
	case <-c.dead:
	case <-ctx.Done():
		return wire.Order{}, context.Cause(ctx)
	}
	return wire.Order{}, ErrClosed
}

// Send sends a message. It is dropped only if the connection is dead.
func (l *Link) Send(m wire.Message) { l.current.Load().send(l.encode(m)) }

func (l *Link) encode(m wire.Message) []byte {
	text, err := json.Marshal(m)
	if err != nil {
		panic(err) // only a programming error in the wire types can cause this
	}
	return l.frame(string(text))
}

// Rename replaces the path dir with as in all later messages. A plan that runs in a temporary copy of the project then
// reports the paths that the apply will use.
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
	return l.ask(context.Background(), m) //nolint:forbidigo // the end of the connection ends it
}

func (l *Link) ask(ctx context.Context, m wire.Message) (wire.Order, error) {
	l.asking.Lock()
	defer l.asking.Unlock()
	c := l.current.Load()
	c.send(l.encode(m))
	return c.receive(ctx)
}

// SendReport sends a report one resource at a time, because the controller limits the line length.
func (l *Link) SendReport(r model.Report, asks bool) {
	for i := range r.Resources {
		part := wire.Resource{Report: r.Resources[i], Presentation: r.Resources[i].Presentation, Brief: r.Resources[i].Brief}
		if i < len(r.Times) {
			part.Times = r.Times[i]
		}
		l.Send(wire.Message{Resource: &part})
	}
	if r.Undo != nil {
		undo := *r.Undo
		for i := range undo.Resources {
			l.Send(wire.Message{Resource: &wire.Resource{Report: undo.Resources[i], Presentation: undo.Resources[i].Presentation, IsUndo: true}})
		}
		undo.Resources, r.Undo = nil, &undo
	}
	r.Resources = nil
	l.Send(wire.Message{Report: &r, Asks: asks, EarlyChecks: r.ListEarlyChecks()})
}

// offer sends a progress message, or drops it if the connection is stalled.
func (l *Link) offer(key string, value []byte) {
	c, text := l.current.Load(), l.frame(`{"`+key+`":`+string(value)+"}")
	select {
	case c.lines <- text:
		l.stalled.Store(false)
		return
	default:
	}
	if !l.stalled.Load() {
		select {
		case c.lines <- text:
		case <-c.dead:
		case <-time.After(stallTime):
			l.stalled.Store(true)
		}
	}
}

// Events returns a writer that forwards -o jsonl events to the controller. Write only whole lines.
func (l *Link) Events() io.Writer {
	return &lineWriter{func(line []byte) { l.offer("event", line) }}
}

// Log returns a writer that forwards log output to the controller. Write only whole lines.
func (l *Link) Log() io.Writer {
	return &lineWriter{func(line []byte) {
		text, _ := json.Marshal(string(line)) // cannot fail for a string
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
