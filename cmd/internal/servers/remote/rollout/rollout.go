// Package rollout runs a command on many hosts over ssh, in parallel and in batches, and stops when too many hosts fail. It
// also runs the `before` and `after` hooks, tests that login still works after an apply, and waits for reboots. Package
// operator calls it. Start at Run.Start.
//
// The controller is the machine where settle was started. A host is drained (out of service) from its `before` hook until
// its `after` hook succeeds.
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

	"golang.org/x/sync/errgroup"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// atOnce is the number of hosts that run in parallel if no batch size is set.
const atOnce = 20

// Run is one execution of a command on many hosts.
type Run struct {
	Hosts  []hosts.Host
	Dialer *client.Dialer
	Show   *publish.Hosts

	// Prepare returns the request for a host, and the callbacks that handle the host's messages.
	Prepare func(ctx context.Context, h *hosts.Host, s *client.Session) (*wire.Request, client.Partner, error)
	// Blank returns an empty report for this command.
	Blank func() model.Report
	// Locate maps a file path reported by a host to the path on the controller.
	Locate func(file string) string

	Project wire.Project // default for Request.Project
	// FindLogin returns the ssh settings of any inventory host, or nil if it has none. The field may be nil.
	FindLogin func(id string) *hosts.Login
	// ListHostFlags returns wire.Request.HostFlags. The field may be nil.
	ListHostFlags func(h *hosts.Host) []string

	Hooks         Hooks
	RebootTimeout time.Duration // 0 disables waiting for reboots
	JobLog        runinfo.LogOptions

	// Ask prompts the user and returns the answer. It is nil in non-interactive runs.
	Ask func(ctx context.Context, question string) (string, error)

	Outcomes []runinfo.HostRun // indexed like Hosts
	Outputs  []wire.Output     // indexed like Hosts; for commands other than plan and apply

	mu       sync.Mutex
	sessions map[int]*session      // open sessions, by host index
	stopped  atomic.Pointer[error] // once set, no more hosts are started

	unreachable string  // see Batches
	drains      []drain // indexed like Hosts
	sentSecrets sentSecrets
}

type session struct {
	*client.Session
	partner client.Partner
	waits   atomic.Bool // the host is waiting for Confirm

	watch    *watch                 // nil unless the host requested a login test
	reboot   wire.Reboot            // set when the host announces a reboot
	finished []model.ResourceReport // changed resources, collected from events
	runID    string
	began    time.Time // start of the apply
	planned  []string  // ids of the pending changes in the plan shown to the user
}

// remember records the run id and changed resources from an event, in case a reboot drops the connection before the report
// arrives.
func (s *session) remember(e runinfo.Event) {
	if e.Type == runinfo.EventRunStarted {
		s.runID = e.Run
	}
	if e.Resource != nil && e.Resource.Status == model.Changed {
		s.finished = append(s.finished, *e.Resource)
	}
}

// Start connects to the hosts and runs the command on them. A host whose plan needs confirmation stays connected until
// Confirm.
func (r *Run) Start(ctx context.Context, b Batches) { r.startAll(ctx, b, r.start) }

// startAll calls do for every host, except those whose Stopped field is set.
func (r *Run) startAll(ctx context.Context, b Batches, do step) {
	r.mu.Lock() // Signal may run concurrently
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

// Waiting returns the indexes of the hosts that are waiting for Confirm.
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

// Confirm makes the waiting hosts apply their plans.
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

// step runs the command on host n and returns its report.
type step func(ctx context.Context, n int) (client.Result, error)

// hasFailed reports whether a host has failed. A locked or paused host has not, since the manifest is not at fault. A
// broken connection is a failure, since the run may have caused it. For an unreachable host, see isDown.
func hasFailed(o *runinfo.HostRun) bool {
	return o.Connection == runinfo.Broken || !exit.HasFinished(&o.Report) && o.ExitCode != exit.Later
}

func (r *Run) together(ctx context.Context, some []int, most int, do step) {
	var all errgroup.Group
	all.SetLimit(min(most, len(some)))
	for _, n := range some {
		all.Go(func() error {
			r.runHost(ctx, n, do)
			return nil
		})
	}
	_ = all.Wait() // a failure is in the host's outcome
}

func (r *Run) runHost(ctx context.Context, n int, do step) {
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
	o.Helpers = result.Helpers
	r.concludeHooks(ctx, n, &o)
	r.finish(n, o, result.Asks)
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

// run sends the request to host n and waits for the result. earlier is nil unless the run resumes after a reboot.
func (r *Run) run(ctx context.Context, n int, opened *client.Session, earlier *runinfo.Earlier) (client.Result, error) {
	s := &session{Session: opened, began: time.Now()}
	r.mu.Lock()
	r.sessions[n] = s
	r.mu.Unlock()
	if ctx.Err() != nil { // a signal arrived before the session was registered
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

// attachLog forwards the host's log to r.Show. A secret reported by one host is masked in the output of all hosts.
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

// completeRequest fills in the rollout's fields of request. earlier is nil unless the run resumes after a reboot.
func (r *Run) completeRequest(n int, request *wire.Request, earlier *runinfo.Earlier) {
	request.Host = r.Hosts[n].ID
	request.Project = cmp.Or(request.Project, r.Project)
	request.Beat = r.Dialer.Beat
	request.HasNextLogin = r.Hosts[n].Next != ""
	if r.ListHostFlags != nil {
		request.HostFlags = r.ListHostFlags(&r.Hosts[n])
	}
	request.RebootTimeout = r.RebootTimeout
	request.JobLog, request.EnvironSecrets = r.JobLog, r.sentSecrets.list(request)
	request.Earlier = earlier
	if earlier != nil { // the host recorded the --refresh flags before the reboot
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

// Close disconnects the hosts that are waiting for Confirm, without applying their plans.
func (r *Run) Close() {
	var all sync.WaitGroup
	for _, n := range r.Waiting() {
		all.Go(func() { r.close(n) })
	}
	all.Wait()
}

// Signal forwards a signal to all connected hosts, and returns how many are running rather than waiting for Confirm.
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

// Abandon closes all connections. The runs continue on the hosts.
func (r *Run) Abandon() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sessions {
		s.Abandon()
	}
}
