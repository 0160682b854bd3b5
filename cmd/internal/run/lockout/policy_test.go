package lockout_test

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/lockout"
	"github.com/settle-cm/settle/cmd/internal/run/lockout/tested"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/providers/journal"
)

// No test here calls EndLayer, NoteUndo, GiveOwedRefresh or AskChecks, which may reload the sshd of the machine.

// server stands in for sshd and sudo, and has the options of a run.
type server struct {
	opts     lockout.Options
	list     *model.Access
	admitted string // the accounts that can become root
	isOpen   bool   // the run has changes without a verdict
	said     []string
}

func listAdmins(names string) *model.Access { return &model.Access{Admins: strings.Fields(names)} }

func newServer(list *model.Access, admitted string) *server {
	s := &server{list: list, admitted: admitted}
	say := func(how string) func(string, string) {
		return func(message, _ string) { s.said = append(s.said, how+": "+message) }
	}
	judge := verdict.New(verdict.Options{Inherited: verdict.Before{verdict.CheckSudoers: true}})
	redactor, _ := secret.New(nil)
	sshd := model.Resource{Ref: model.Ref{Type: "service", Name: "ssh"}, Objects: []model.Claim{{Object: model.UnitObject("ssh.service")}}}
	s.opts = lockout.Options{
		Mode: model.UndoAuto, Report: &model.Report{}, Await: func(string) func() { return func() {} },
		Note: say("note"), Warn: say("warning"), Insist: say("warning"), Alert: say("alert"),
		Machine: lockout.Machine{
			TestAccess: s.testAccess, FindOpenings: s.findOpenings,
			Survey: func(context.Context, []string) model.AccessSurvey { return model.AccessSurvey{} },
		},
		Supervisor: lockout.Supervisor{
			Current: func() (*model.Manifest, []model.Type) {
				return &model.Manifest{Access: s.list, Resources: []model.Resource{sshd}}, nil
			},
			Redactor: func() *secret.Redactor { return redactor }, Judge: func() *verdict.Judge { return judge },
			Record: func() *undo.Record { return &undo.Record{} },
			Undoes: func() bool { return true }, NeedsVerdict: func() bool { return s.isOpen },
		},
	}
	return s
}

func (s *server) testAccess(_ context.Context, list *model.Access) (rows model.AccessRows) {
	for _, admin := range list.Admins {
		row := model.AccessRow{Admin: admin, From: model.DefaultAccessFrom, Result: model.AccessNo}
		if slices.Contains(strings.Fields(s.admitted), admin) {
			row.Result = model.AccessRoot
		}
		rows = append(rows, row)
	}
	return rows
}

func (s *server) findOpenings(_ context.Context, q model.OpeningQuery) (found model.Openings) {
	for name := range strings.FieldsSeq(s.admitted) {
		if q.TriesAllLocal && !slices.Contains(q.Allowed, name) {
			found = append(found, model.Opening{Account: name, Result: model.AccessOpen})
		}
	}
	return found
}

// change starts a run whose change leaves some accounts admitted.
func (s *server) change(ctx context.Context, admitted string) *lockout.Policy {
	p := lockout.New(s.opts)
	p.Start(false)
	p.Begin(ctx)
	s.admitted = admitted
	return p
}

func TestWhenAnUndoSparesTheLogin(t *testing.T) {
	faulty := verdict.NewSign(t.Context(), model.Sign{ID: verdict.CheckSudoers, Err: strconv.ErrSyntax})
	faulty.Covers = []string{"file#sudoers"}
	ana := listAdmins("ana")
	for _, c := range []struct {
		name     string
		list     *model.Access
		admitted string
		order    undo.Order
		answers  []verdict.Answer
		want     string // KeepsLogin, HasServerFailed and Faulty
	}{
		{"a check fails while an admin gets in", ana, "ana", undo.Order{Worse: []string{"check:site"}}, nil, "true false []"},
		{"sshd itself has failed", ana, "ana", undo.Order{Worse: []string{"service#ssh"}}, nil, "true true []"},
		{"its port is out of reach", ana, "ana", undo.Order{Worse: []string{model.CheckPort}}, nil, "true true []"},
		{"a sudoers file has an error", ana, "ana", undo.Order{}, []verdict.Answer{faulty}, "true false [file#sudoers]"},
		{"the caller is locked out", ana, "ana", undo.Order{Login: "ben"}, nil, "false false []"},
		{"no admin gets in", ana, "", undo.Order{}, nil, "false false []"},
		{"the manifest lacks the key", nil, "ana", undo.Order{}, nil, "false false []"},
	} {
		p := newServer(c.list, c.admitted).change(t.Context(), c.admitted)
		p.Judge(t.Context(), nil, nil, nil)
		p.CompleteOrder(&c.order, c.answers)
		if got := fmt.Sprint(c.order.KeepsLogin, c.order.HasServerFailed, c.order.Faulty); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestWhoseAccountsTheLayersRestore(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, former, list, before, want string }{
		{"each admin who got in", "ana ben", "ana ben", "ana ben", "5 [ana ben];"},
		{"no admin who was locked out already", "ana ben", "ana ben", "ana", "5 [ana];"},
		{"a leaver only as the last resort", "ana ben", "ana", "ana ben", "5 [ana];5 [ana ben];"},
		{"the former admin if the new one never got in", "ana", "ben", "ana", "5 [ana];"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s, got := newServer(listAdmins(c.list), c.before), ""
			s.opts.Access.List = listAdmins(c.former)
			p := s.change(t.Context(), "")
			if !p.TestLockOut(t.Context()) {
				t.Fatal("the run is no lock-out")
			}
			for _, order := range p.ListLayers(&undo.Record{}) {
				got += fmt.Sprint(order.Layer, order.Admins, ";")
			}
			if got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestALostAdminKeepsARebootFromActing(t *testing.T) {
	for _, c := range []struct{ name, after, want string }{
		{"both admins get in", "ana ben", ""},
		{"one is lost", "ana", model.CheckAccess},
	} {
		if got := newServer(listAdmins("ana ben"), "ana ben").change(t.Context(), c.after).ObjectToReboot(t.Context()); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTheNoteOnPAM(t *testing.T) {
	const opening = ": the test of access does not run PAM, so it "
	ana, logsIn := listAdmins("ana"), &model.Access{Admins: []string{"ana"}, Login: true}
	pam := model.Claim{Object: model.PathObject("/etc/pam.d/sshd"), Role: model.RoleOwns}
	changed, pending := model.Result{Status: model.Changed}, model.Result{Pending: true}
	for _, c := range []struct {
		name   string
		list   *model.Access
		claim  model.Claim
		result model.Result
		isPlan bool
		want   string
	}{
		{"an apply changes PAM", ana, pam, changed, false, "alert" + opening + "would not have seen a mistake in file#it"},
		{"a plan would", ana, pam, pending, true, "note" + opening + "will not see a mistake in file#it"},
		{"an apply has left the change out", ana, pam, pending, false, ""},
		{"the test logs in", logsIn, pam, changed, false, ""},
		{"the manifest lacks the key", nil, pam, changed, false, ""},
		{"another file changes", ana, model.Claim{Object: model.PathObject("/etc/motd"), Role: model.RoleOwns}, changed, false, ""},
		{"the resource only needs the file", ana, model.Claim{Object: pam.Object, Role: model.RoleNeeds}, changed, false, ""},
	} {
		s := newServer(c.list, "ana")
		s.opts.IsPlan = c.isPlan
		resource := model.Resource{Ref: model.Ref{Type: "file", Name: "it"}, Objects: []model.Claim{c.claim}}
		s.change(t.Context(), "ana").Judge(t.Context(), []model.Resource{resource}, []model.Result{c.result}, nil)
		if got := strings.Join(s.said, "; "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// login stands in for the ssh connection of ana.
type login struct {
	lockout.Login

	unproven error
	next     string // the account of the next login, or "" if that fails
}

func (login) User() string                                      { return "ana" }
func (l login) Prove(context.Context, lockout.LoginQuery) error { return l.unproven }
func (l login) TryNext(context.Context) string                  { return l.next }

func TestWhenTheLoginIsHandedOver(t *testing.T) {
	for _, c := range []struct {
		name               string
		login              login
		mode               model.UndoMode
		hasNext, isPreview bool
		want               string // isMeant and hasWorked
	}{
		{"another account logs in", login{next: "ben"}, model.UndoAuto, true, false, "true true"},
		{"the next login fails", login{}, model.UndoAuto, true, false, "true false"},
		{"it is that of the same account", login{next: "ana"}, model.UndoAuto, true, false, "true false"},
		{"the first login was not proven", login{next: "ben", unproven: context.DeadlineExceeded}, model.UndoAuto, true, false, "true false"},
		{"a plan assumes that it works", login{}, model.UndoAuto, true, true, "true true"},
		{"the run names no next login", login{next: "ben"}, model.UndoAuto, false, false, "false false"},
		{"the run would not be undone", login{next: "ben"}, model.UndoManual, true, false, "false false"},
	} {
		s := newServer(nil, "")
		s.opts.Login, s.opts.Mode, s.opts.HasNextLogin = c.login, c.mode, c.hasNext
		if got := fmt.Sprint(lockout.New(s.opts).HandOver(t.Context(), c.isPreview)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// keepState gives the runs of a server a state.
func (s *server) keepState(t *testing.T) {
	t.Helper()
	s.opts.State = journal.Store{Dir: filepath.Join(t.TempDir(), "state"), Identity: "site"}
	opened, err := s.opts.State.Lock(t.Context(), 0, journal.Holder{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = opened.Close() })
	s.opts.Journal = opened
}

// finish ends a run, and reads the state for the next one.
func (s *server) finish(t *testing.T, p *lockout.Policy) {
	t.Helper()
	p.Judge(t.Context(), nil, nil, nil)
	p.Finish(t.Context())
	if err := p.Save(); err != nil {
		t.Fatal(err)
	}
	s.opts.Access = tested.DecodeMemory(s.opts.State.ReadAccess())
}

func TestTheNextRunJudgesARunThatWasStopped(t *testing.T) {
	for _, c := range []struct {
		name, before, after string
		isStopped, inherits bool
		want                string // the checks that fail in the next run
	}{
		{"it has let a stranger in", "ana ben", "ana ben eve", true, true, model.CheckOthers},
		{"and has left no record to inherit", "ana ben", "ana ben eve", true, false, model.CheckOthers},
		{"the stranger got in before it", "ana ben eve", "ana ben eve", true, true, ""},
		{"it has locked an admin out", "ana ben", "ana", true, true, model.CheckAccess},
		{"a run that has ended is not judged twice", "ana ben", "ana eve", false, false, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newServer(&model.Access{Admins: []string{"ana", "ben"}, Others: []string{}}, c.before)
			s.opts.Access.List = s.list
			s.keepState(t)
			p := s.change(t.Context(), c.after)
			s.isOpen = c.isStopped
			s.finish(t, p)
			s.opts.Report, s.isOpen = &model.Report{}, c.inherits
			s.finish(t, s.change(t.Context(), c.after))
			got := ""
			for _, check := range s.opts.Report.Checks {
				if check.Status == model.CheckFailed {
					got += check.ID
				}
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestWhatTheStateKeepsOfAccess(t *testing.T) {
	for _, c := range []struct {
		name string
		list *model.Access
		want string
	}{
		{"an accepted list", listAdmins("ana"), `{"list":{"admins":["ana"]},"gets_in":true}`},
		{"a violation", &model.Access{Admins: []string{"ana"}, Others: []string{}}, `{"list":{"admins":["ana"],"others":[]},"gets_in":true,"violated":true}`},
		{"nothing after an apply without the key", nil, ""},
	} {
		s := newServer(c.list, "ana eve")
		s.keepState(t)
		if err := s.opts.Journal.SaveAccess([]byte("{}")); err != nil {
			t.Fatal(err)
		}
		s.finish(t, s.change(t.Context(), s.admitted))
		if got := string(s.opts.State.ReadAccess()); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
