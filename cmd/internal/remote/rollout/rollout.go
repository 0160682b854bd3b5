// Package rollout takes the hosts of a run through their sessions: several at once, in batches
// that a failure stops, and with the signals of the operator.
package rollout

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/remote/client"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// atOnce is how many hosts run at the same time without batches.
const atOnce = 20

// Run is one command on many hosts.
type Run struct {
	Hosts  []hosts.Host
	Dialer *client.Dialer
	Show   *publish.Hosts

	// Prepare returns the request for a host, and the functions that answer its questions.
	Prepare func(ctx context.Context, h *hosts.Host, s *client.Session) (*wire.Request, client.Partner, error)
	// Blank returns a report of which nothing is known yet.
	Blank func() model.Report
	// Locate returns the path that the operator has for a file that a host names.
	Locate func(file string) string

	Project wire.Project // for the requests that have none
	// FindLogin returns the login of any host of the inventory, or nil. It may be nil.
	FindLogin func(id string) *hosts.Login

	Hooks         Hooks
	RebootTimeout time.Duration // 0: no host is waited for
	JobLog        runinfo.LogOptions

	// Ask asks a person, and returns the answer. It is nil when there is no person.
	Ask func(ctx context.Context, question string) (string, error)

	Outcomes []runinfo.HostRun // by host
	Outputs  []wire.Output     // by host, of a command that is no plan and no apply

	mu       sync.Mutex
	sessions map[int]*session      // those that are open
	stopped  atomic.Pointer[error] // why no further host starts

	stopsAtUnreachable bool
	drains             []drain // by host
}

type session struct {
	*client.Session
	partner client.Partner
	waits   atomic.Bool // for Confirm

	watch    *watch                 // nil unless the host has asked for a new login
	reboot   wire.Reboot            // that the host has announced
	finished []model.ResourceReport // the changes that it has sent as events
	runID    string                 // as its events name it
	began    time.Time              // of the apply
	planned  []string               // the resources of the plan that it has shown
}

// remember keeps what the report would say of a run, because a reboot may end the connection before the report.
func (s *session) remember(e runinfo.Event) {
	if e.Type == runinfo.EventRunStarted {
		s.runID = e.Run
	}
	if e.Resource != nil && e.Resource.Status == model.Changed {
		s.finished = append(s.finished, *e.Resource)
	}
}

// Start connects to the hosts and runs the command there. A host that shows its plan stays
// connected for Confirm.
func (r *Run) Start(ctx context.Context, b Batches) { r.startAll(ctx, b, r.start) }

// startAll takes each host that has a login through a step.
func (r *Run) startAll(ctx context.Context, b Batches, do step) {
	r.mu.Lock() // a signal may come
	r.Outcomes, r.sessions = make([]runinfo.HostRun, len(r.Hosts)), map[int]*session{}
	r.Outputs, r.drains = make([]wire.Output, len(r.Hosts)), make([]drain, len(r.Hosts))
	r.mu.Unlock()
	all := make([]int, len(r.Hosts))
	for n := range all {
		all[n] = n
	}
	r.each(ctx, all, b, func(ctx context.Context, n int) (client.Result, error) {
		switch err := r.Hosts[n].Stopped; {
		case encrypted.IsLocked(err):
			return client.Result{}, &client.Error{Stage: client.Stopped, Message: "not started: " + err.Error()}
		case err != nil:
			return client.Result{}, &client.Error{Stage: client.Stopped, Message: "no login: " + err.Error()}
		}
		return do(ctx, n)
	})
}

// Waiting returns the hosts that wait for Confirm.
func (r *Run) Waiting() []int {
	r.mu.Lock()
	defer r.mu.Unlock()
	var waiting []int
	for n := range r.sessions {
		waiting = append(waiting, n)
	}
	slices.Sort(waiting)
	return waiting
}

// Confirm has the waiting hosts apply their plans.
func (r *Run) Confirm(ctx context.Context, b Batches) {
	r.each(ctx, r.Waiting(), b, func(ctx context.Context, n int) (client.Result, error) {
		s := r.session(n)
		s.waits.Store(false)
		s.began = time.Now()
		result, err := s.Confirm(s.partner)
		result, err = r.rejoin(ctx, n, result, err)
		result, err = r.outlast(ctx, n, result, err)
		result.Asks = false
		return result, err
	})
}

// step runs one host, and returns its report.
type step func(ctx context.Context, n int) (client.Result, error)

// hasFailed reports whether a host counts against a batch. One that was away, locked or paused
// says nothing about the manifest. One whose connection broke may have been cut off by it.
func hasFailed(o *runinfo.HostRun) bool {
	return o.Connection == runinfo.Broken || !slices.Contains([]int{exit.OK, exit.Pending, exit.Later}, o.ExitCode)
}

func (r *Run) together(ctx context.Context, some []int, most int, do step) {
	var all sync.WaitGroup
	slots := make(chan struct{}, min(most, len(some)))
	for _, n := range some {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			if ctx.Err() != nil {
				r.finish(n, r.notStarted(n, context.Cause(ctx)), false)
				return
			}
			if why := r.stopped.Load(); why != nil {
				r.finish(n, r.notStarted(n, *why), false)
				return
			}
			r.Show.Started(n)
			result, err := do(ctx, n)
			o := r.outcome(ctx, n, &result.Report, err)
			r.concludeHooks(ctx, n, &o)
			r.finish(n, o, result.Asks)
		})
	}
	all.Wait()
}

func (r *Run) finish(n int, o runinfo.HostRun, waits bool) {
	r.Outcomes[n] = o
	r.stopAfter(n)
	r.Show.Report(n, o)
	r.Show.Finished(n, hasFailed(&o) || o.Connection != "")
	if waits {
		r.session(n).waits.Store(true)
	} else {
		r.close(n)
	}
}

func (r *Run) start(ctx context.Context, n int) (client.Result, error) {
	opened, err := r.Dialer.Connect(ctx, r.Hosts[n].Login)
	if err != nil {
		return client.Result{}, err
	}
	result, err := r.run(ctx, n, opened, nil)
	if result.Asks {
		r.session(n).planned = listPending(&result.Report)
	}
	return r.outlast(ctx, n, result, err)
}

// run sends the request. earlier is nil before a reboot.
func (r *Run) run(ctx context.Context, n int, opened *client.Session, earlier *runinfo.Earlier) (client.Result, error) {
	s := &session{Session: opened, began: time.Now()}
	r.mu.Lock()
	r.sessions[n] = s
	r.mu.Unlock()
	if ctx.Err() != nil { // the signal came before the session was known
		return client.Result{}, errNotBegun
	}
	request, partner, err := r.Prepare(ctx, &r.Hosts[n], opened)
	if err != nil {
		return client.Result{}, err
	}
	r.attachLog(n, &partner)
	partner.Event = func(e runinfo.Event) {
		s.remember(e)
		r.Show.Event(n, r.adoptEvent(e))
	}
	partner.Login = func(q wire.LoginQuestion) *wire.LoginAnswer { return r.judge(ctx, n, q) }
	partner.Answer = r.answerMarks(ctx, partner.Answer)
	r.completeRequest(n, request, earlier)
	partner.Reboot = func(announced wire.Reboot) { s.reboot = announced }
	partner.Output = func(o wire.Output) {
		r.Outputs[n] = wire.Output{Out: r.Outputs[n].Out + o.Out, Err: r.Outputs[n].Err + o.Err}
	}
	r.attachHooks(ctx, n, request, &partner)
	s.partner = partner
	if ctx.Err() != nil {
		return client.Result{}, errNotBegun
	}
	result, err := s.Run(request, partner)
	return r.rejoin(ctx, n, result, err)
}

// attachLog connects the log of a host to the publisher, and shares masked values between the hosts.
func (r *Run) attachLog(n int, partner *client.Partner) {
	partner.Log = func(line string) { r.Show.Log(n, line) }
	partner.JobLog = func(e runinfo.LogEntry) { r.Show.PrintJobLog(n, e) }
	partner.Secrets = func(found wire.Secrets) { r.Show.AddSecrets(found.Masks, found.Environ) }
	redactDeclared := partner.Redact
	partner.Redact = func(m *wire.Message) {
		if redactDeclared != nil {
			redactDeclared(m)
		}
		m.Redact(r.Show.RedactMasks)
	}
}

// completeRequest adds what only the rollout knows. earlier is nil before a reboot.
func (r *Run) completeRequest(n int, request *wire.Request, earlier *runinfo.Earlier) {
	request.Host = r.Hosts[n].ID
	request.Project = cmp.Or(request.Project, r.Project)
	request.Beat = r.Dialer.Beat
	request.HasNextLogin = r.Hosts[n].Next != ""
	request.RebootTimeout = r.RebootTimeout
	request.JobLog = r.JobLog
	request.Earlier = earlier
	if earlier != nil { // the journal has these refreshes now
		request.Args = slices.DeleteFunc(slices.Clone(request.Args), func(arg string) bool { return strings.HasPrefix(arg, "--refresh=") })
	}
}

var errNotBegun = errors.New("the run has not begun")

func (r *Run) session(n int) *session {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sessions[n]
}

func (r *Run) close(n int) {
	if s := r.session(n); s != nil {
		s.Close()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.sessions, n)
}

// Close ends the connections of the hosts that wait. They apply nothing.
func (r *Run) Close() {
	var all sync.WaitGroup
	for _, n := range r.Waiting() {
		all.Go(func() { r.close(n) })
	}
	all.Wait()
}

// Signal sends a signal to the runs on all hosts, and returns how many of them are at work.
func (r *Run) Signal(by syscall.Signal) (working int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sessions {
		if s.Signal(by); !s.waits.Load() {
			working++
		}
	}
	return working
}

// Abandon ends all connections. The runs on the hosts go on.
func (r *Run) Abandon() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sessions {
		s.Abandon()
	}
}
