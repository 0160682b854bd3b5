package examine

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

const day = 24 * time.Hour

// noon is the time at which the tests read a state.
var noon = time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

// state is the state of the manifest shop in a temporary directory.
type state struct {
	journal.Store
	t    *testing.T
	runs int
}

// An event is something that has happened to a state.
type event interface{ writeTo(*state) }

// events happen in their order.
type events []event

func newState(t *testing.T, past ...event) *state {
	t.Helper()
	isAlive := func(p model.Process) bool { return p.PID == os.Getpid() }
	s := &state{t: t, Dir: filepath.Join(t.TempDir(), "state"), Identity: "shop", Alive: isAlive, Boot: "this"}
	s.add(past...)
	return s
}

func (s *state) add(past ...event) {
	for _, e := range past {
		e.writeTo(s)
	}
}

func (s *state) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// nameRun returns the id of the next run. It ends with the number of the run, from 1.
func (s *state) nameRun(started time.Time) string {
	s.runs++
	return fmt.Sprintf("%s-%06d", started.Format("20060102T150405Z"), s.runs)
}

func (s *state) lock(holder journal.Holder) *journal.Journal {
	holder.PID = os.Getpid()
	j, err := s.Lock(s.t.Context(), 0, holder)
	s.must(err)
	return j
}

func (s *state) save(write func(*journal.Journal) error) {
	j := s.lock(journal.Holder{})
	s.must(cmp.Or(write(j), j.Close()))
}

// applied is a run that has reached its resources.
type applied struct {
	ago       time.Duration
	code      int
	origin    model.RunOrigin
	resources []model.ResourceReport
	checks    []model.CheckReport
	undo      *model.UndoReport
	records   []model.Record

	isKilled, isRunning bool
}

func (a applied) writeTo(s *state) {
	started := noon.Add(-a.ago)
	run := s.nameRun(started)
	j := s.lock(journal.Holder{Run: run, Since: started, RunOrigin: a.origin})
	s.must(j.Append(append([]model.Record{{Kind: model.RecordLastState, ID: "file#motd", LastState: "seen"}}, a.records...), false))
	if a.isRunning {
		s.t.Cleanup(func() { s.must(j.Close()) })
		return
	}
	if !a.isKilled {
		report := &model.Report{Schema: model.ReportSchema, Run: run, ExitCode: a.code, Resources: a.resources, Checks: a.checks, Undo: a.undo}
		report.Summary = model.Summarize(false, a.resources, 0)
		s.must(cmp.Or(j.SaveReport(report), j.Finish(report, 0)))
	}
	s.must(j.Close())
}

// refused is an apply that has ended before its first resource.
type refused struct {
	ago        time.Duration
	code       int
	origin     model.RunOrigin
	waitsSince time.Time
}

func (r refused) writeTo(s *state) {
	started := noon.Add(-r.ago)
	run := model.RunRecord{Run: s.nameRun(started), Started: started, ExitCode: &r.code, RunOrigin: r.origin}
	s.must(s.SaveRefused(model.RefusedRun{RunRecord: run, Error: "no way", WaitsSince: r.waitsSince}))
}

type paused journal.Pause

func (p paused) writeTo(s *state) {
	s.save(func(j *journal.Journal) error { return j.Pause(journal.Pause(p)) })
}

// held is a hold of file#app, from a run that began an hour ago.
type held undo.Hold

var heldRun = noon.Add(-time.Hour).Format("20060102T150405Z") + "-undone"

func (h held) writeTo(s *state) {
	hold := undo.Hold(h)
	hold.Run = heldRun
	hold.Changes = map[string]string{"file#app": "sum"}
	s.save(func(j *journal.Journal) error { return j.SaveHold(undo.Holds{&hold}.Encode()) })
}

// asks are the questions that an apply has stored, for a manifest with the secret "hunter2-secret".
type asks []model.Question

func (a asks) writeTo(s *state) {
	apply := health.Apply{Manifest: &model.Manifest{Identity: s.Identity}, Report: &model.Report{}, Secrets: []string{"hunter2-secret"}}
	stored := apply.Update(&health.Questions{Questions: a})
	s.save(func(j *journal.Journal) error { return j.SaveQuestions(stored.Encode()) })
}

type answered health.Answers

func (a answered) writeTo(s *state) {
	answers := health.Answers(a)
	s.must(s.SaveAnswers(answers.Encode()))
}

// overwritten replaces a file of the state.
type overwritten struct{ name, text string }

func (o overwritten) writeTo(s *state) {
	s.must(os.WriteFile(filepath.Join(s.Path(), o.name), []byte(o.text), 0o600))
}

var (
	byTimer = model.RunOrigin{Timer: "cron"}
	ofPart  = model.RunOrigin{IsPartial: true}
)

func newResult(id string, status model.Status) (r model.ResourceReport) {
	r.ID = id
	r.Status = status
	return r
}

// having returns the results of a run with one resource.
func having(id string, status model.Status) []model.ResourceReport {
	return []model.ResourceReport{newResult(id, status)}
}
