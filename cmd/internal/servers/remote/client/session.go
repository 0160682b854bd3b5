package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"syscall"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/spool"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// Limits on one host's messages, in bytes of memory.
const (
	maxMessage  = 64 << 20
	maxReport   = 256 << 20
	maxProgress = 256 << 20 // further progress is dropped, but the run continues
	itemSize    = 400       // memory that a decoded list item may use, however short its JSON
)

// Session is a connection to settle running on a host. Signal and Abandon may be called from any goroutine.
type Session struct {
	conn      *conn
	progress  int // bytes of progress messages received
	beat      wire.Beat
	isBeating bool // both ends send heartbeats
	helpers   []runinfo.HelperCounts

	sending   sync.Mutex // keeps an order and its trailing data together
	isBegun   bool       // the request was sent
	isDropped bool       // a signal arrived first, so the request is never sent
}

// Partner contains the controller's callbacks for the messages that a host sends during a run.
type Partner struct {
	Site    func() (*spool.Selection, error) // returns the tar.gz of the manifest's directory
	Decrypt func(digest string) wire.Clear   // returns a file's plaintext, if the host may have it
	Redact  func(*wire.Message)              // may be nil
	Answer  func(wire.Question) wire.Answer
	Login   func(wire.LoginQuestion) *wire.LoginAnswer // returns nil to send no answer
	Reboot  func(wire.Reboot)
	Output  func(wire.Output)
	Plan    func(*wire.Plan)
	Event   func(runinfo.Event)
	Log     func(line string)
	JobLog  func(runinfo.LogEntry)
	Secrets func(wire.Secrets)
	Notes   func() model.Problems // the controller's notes for the report; may be nil
	// CommonNotes is like Notes, but notes that the host also produced are dropped. It may be nil.
	CommonNotes func() model.Problems

	Delegate Delegate // may be nil

	WillChange func() bool // reports whether the host may start making changes
	Drained    func(wire.Drained)
}

// Delegate does the controller's part of a host's resources; see model.Delegation.
type Delegate interface {
	// Serve answers a call, and passes the output of programs to show.
	Serve(call wire.Call, show func(runinfo.Event)) wire.Response
	// Confirm records that the host may now apply the plan that it reported.
	Confirm()
}

// revise redacts a host's message, and adds the controller's notes if it is a report.
func (p *Partner) revise(m *wire.Message) {
	if p.Redact != nil {
		p.Redact(m)
	}
	if p.Notes != nil && m.Report != nil {
		m.Report.Warnings = append(m.Report.Warnings, p.Notes()...)
	}
	if p.CommonNotes != nil && m.Report != nil {
		m.Report.Warnings = append(m.Report.Warnings, dropKnown(p.CommonNotes(), m.Report.Warnings)...)
	}
}

// dropKnown returns the notes that are not also in ofHost. It does not compare messages, because the file paths in them
// differ on the host.
func dropKnown(notes, ofHost model.Problems) model.Problems {
	return slices.DeleteFunc(slices.Clone(notes), func(note model.Problem) bool {
		return slices.ContainsFunc(ofHost, func(known model.Problem) bool {
			return known.File == note.File && known.Line == note.Line && known.Suggestion == note.Suggestion
		})
	})
}

// Result is the report of a host.
type Result struct {
	Report model.Report
	Asks   bool // Report is a plan, and the host is waiting for Confirm

	Helpers []runinfo.HelperCounts
}

func (s *Session) order(o wire.Order) {
	s.sending.Lock()
	defer s.sending.Unlock()
	if s.isDropped = s.isDropped || o.Signal != 0 && !s.isBegun; s.isDropped {
		s.Abandon()
		return
	}
	s.isBegun = s.isBegun || o.Request != nil || o.Rejoin != nil
	line, err := json.Marshal(o)
	if err != nil {
		panic(err) // only a programming error in the wire types can cause this
	}
	s.conn.send(append(line, '\n'))
	if o.SiteSize > 0 {
		s.conn.stream(o.Site)
	}
}

// receive returns the next message, and an estimate of its size in memory.
func (s *Session) receive() (m wire.Message, size int, err error) {
	line, err := s.listen()
	if err != nil {
		return m, 0, err
	}
	if size = len(line) + itemSize*countItems(line); size > maxMessage {
		return m, 0, errors.New("the host sends a message that is too large")
	}
	if err := json.Unmarshal(line, &m); err != nil {
		return m, 0, fmt.Errorf("the host sends %.40q, which is not a message of settle", line)
	}
	return m, size, nil
}

// countItems estimates the number of array elements in a line of JSON. It counts opening brackets and commas, and subtracts
// one for each colon, to exclude object members.
func countItems(line []byte) int {
	n, inString := 0, false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case inString && c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == ':':
			n--
		case c == ',' || c == '{' || c == '[':
			n++
		}
	}
	return max(n, 0)
}

// Describe returns the host's facts and environment, plus the named Ansible facts.
func (s *Session) Describe(ansible ...string) (wire.Machine, error) {
	return s.describe(wire.Order{Describe: true, Ansible: ansible})
}

// Identify is like Describe, but also returns the inventory names recorded in the given state on the host.
func (s *Session) Identify(state wire.State) (wire.Machine, error) {
	return s.describe(wire.Order{Describe: true, State: state})
}

func (s *Session) describe(order wire.Order) (wire.Machine, error) {
	s.order(order)
	m, _, err := s.receive()
	if err == nil && m.Machine == nil {
		err = errors.New("the host sends something else")
	}
	if err != nil {
		return wire.Machine{}, s.conn.explain(err, "read the facts", Unreachable)
	}
	return *m.Machine, nil
}

// Run sends a request, such as a plan or apply, and returns the host's report. Every error is an *Error.
func (s *Session) Run(r *wire.Request, with Partner) (Result, error) {
	s.order(wire.Order{Request: r})
	return s.follow(with)
}

// Confirm makes the host apply the plan that it reported.
func (s *Session) Confirm(with Partner) (Result, error) {
	if with.Delegate != nil {
		with.Delegate.Confirm()
	}
	s.order(wire.Order{Confirm: true})
	return s.follow(with)
}

// Release notifies the host, after its report, that the `after` hook is no longer pending.
func (s *Session) Release() { s.order(wire.Order{Release: true}) }

// follow handles the host's messages until the report arrives.
func (s *Session) follow(with Partner) (Result, error) {
	var resources, undone []model.ResourceReport
	var times []model.Times
	for total := 0; ; {
		m, size, err := s.receive()
		with.revise(&m)
		if !m.IsProgress() {
			if total += size; total > maxReport {
				err = fmt.Errorf("the report of the host is larger than %d MiB", maxReport>>20)
			}
		}
		switch {
		case errors.Is(err, errSilent):
			s.conn.close()
			return Result{}, &Error{Stage: Broken, Message: err.Error()}
		case err != nil:
			return Result{}, s.conn.explain(err, "run settle", Broken)
		case m.Report != nil:
			m.Report.Resources, m.Report.Times = resources, times
			m.Report.MarkEarlyChecks(m.EarlyChecks)
			if m.Report.Undo != nil {
				m.Report.Undo.Resources = undone
			}
			return Result{*m.Report, m.Asks, s.helpers}, nil
		case m.WantsSite && with.Site != nil:
			data, err := with.Site()
			if err != nil {
				return Result{}, s.conn.explain(err, "send the manifest's directory", Broken)
			}
			s.order(wire.Order{SiteSize: data.Size(), Site: io.NopCloser(data.Reader())})
		case m.Login != nil:
			s.judge(*m.Login, with)
		case m.WillChange:
			s.order(wire.Order{Proceed: with.WillChange()})
		case m.Resource != nil:
			m.Resource.Report.Presentation = m.Resource.Presentation
			m.Resource.Report.Brief = m.Resource.Brief
			if m.Resource.IsUndo {
				undone = append(undone, m.Resource.Report)
			} else {
				resources, times = append(resources, m.Resource.Report), append(times, m.Resource.Times)
			}
		default:
			s.answer(&m, size, with)
		}
	}
}

func (s *Session) answer(m *wire.Message, size int, with Partner) {
	switch {
	case m.Decrypt != "" && with.Decrypt != nil:
		s.order(wire.Order{Clear: new(with.Decrypt(m.Decrypt))})
	case m.Question != nil && with.Answer != nil:
		s.order(wire.Order{Answer: new(with.Answer(*m.Question))})
	case m.Call != nil:
		s.serve(*m.Call, with)
	case m.Helpers != nil:
		s.helpers = m.Helpers
	case m.Reboot != nil:
		with.Reboot(*m.Reboot)
	case m.Drained != nil:
		with.Drained(*m.Drained)
	case m.Plan != nil && with.Plan != nil:
		with.Plan(m.Plan)
	case m.Output != nil:
		with.Output(*m.Output)
	case m.Secrets != nil:
		with.Secrets(*m.Secrets)
	default:
		s.showProgress(m, size, with)
	}
	s.progress += size
}

func (s *Session) serve(call wire.Call, with Partner) {
	s.startBeat()
	response := wire.Response{Error: "this command calls no helper"}
	if with.Delegate != nil {
		response = with.Delegate.Serve(call, with.Event)
	}
	s.order(wire.Order{Response: &response})
}

func (s *Session) showProgress(m *wire.Message, size int, with Partner) {
	switch {
	case s.progress > maxProgress:
	case s.progress+size > maxProgress:
		with.Log(fmt.Sprintf("more than %d MiB of progress: the rest is not shown", maxProgress>>20))
	case m.Event != nil:
		with.Event(*m.Event)
	case m.Log != "":
		with.Log(m.Log)
	case m.JobLog != nil:
		with.JobLog(*m.JobLog)
	}
}

// Signal forwards a signal to the run on the host. If the run has not begun, it ends the connection instead.
func (s *Session) Signal(by syscall.Signal) {
	go s.order(wire.Order{Signal: int(by)}) // the connection may hang
}

// Abandon kills the connection immediately. A run on the host continues.
func (s *Session) Abandon() { s.conn.kill() }

// Close ends the connection. A host that is waiting for Confirm applies nothing.
func (s *Session) Close() { s.conn.close() }
