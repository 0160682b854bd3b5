package examine

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
)

func TestOneCauseGivesOneFault(t *testing.T) {
	now := time.Now()
	down := failure{ID: "service#web", Kind: model.AskService, since: now}
	longDown := failure{Question: down.Question, since: now.Add(-time.Hour)}
	covering := func(id string, causes ...string) failure {
		return failure{ID: id, Kind: model.AskCheck, Causes: causes, since: now}
	}
	aged := func(age time.Duration) failure {
		return failure{ID: "alert:a", Kind: model.AskCheck, For: time.Hour, since: now.Add(-age)}
	}
	failed := []model.ResourceReport{newResult("package#web", model.Failed), newResult(down.ID, model.Skipped), newResult("exec#optional", model.Failed)}
	failed[1].RootCause, failed[2].Ignored = "package#web", true
	failedWeb := having(down.ID, model.Failed)
	disabled := failure{ID: "disabled:service#web", Kind: model.AskService, since: now}
	for _, c := range []struct {
		situation string
		applied   []model.ResourceReport
		failures  []failure
		want      string
	}{
		{"a service explains the check that covers it", nil, []failure{covering("check:a", "service#web"), down}, "service#web[check:a]"},
		{"unless that has begun to fail much later", nil, []failure{covering("check:a", down.ID), longDown}, "service#web[] check:a[]"},
		{"an alert may follow later", nil, []failure{covering("alert:a", down.ID), longDown}, "service#web[alert:a]"},
		{"a service explains no other check", nil, []failure{covering("check:a"), down}, "service#web[] check:a[]"},
		{"a failed resource explains nothing", failed, []failure{covering("alert:a", "package#web")}, "package#web[] alert:a[]"},
		{"a skipped resource explains nothing", failed, []failure{covering("check:a", down.ID)}, "package#web[] check:a[]"},
		{"a skipped service that is down is a fault", failed, []failure{covering("check:a", down.ID), down}, "package#web[] service#web[check:a]"},
		{"a service that has failed does not hide that it is down", failedWeb, []failure{down}, "service#web[] down:service#web[]"},
		{"and explains nothing", failedWeb, []failure{covering("check:a", down.ID), down}, "service#web[] down:service#web[] check:a[]"},
		{"a disabled service explains nothing", nil, []failure{covering("alert:a", down.ID), disabled}, "disabled:service#web[] alert:a[]"},
		{"an alert waits for its time", nil, []failure{aged(time.Hour - time.Second)}, "pending"},
		{"and no longer", nil, []failure{aged(time.Hour)}, "alert:a[]"},
	} {
		r := &runs{}
		r.addFailed(&model.Report{Resources: c.applied}, nil, now)
		faults, pending := r.groupFaults(c.failures, now)
		var got []string
		for _, f := range append(r.faults, faults...) {
			got = append(got, fmt.Sprintf("%s%v", f.ID, f.Also))
		}
		if len(pending) > 0 {
			got = append(got, "pending")
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}

func TestAManifestThatDoesNotLoadExplainsOnlyTheAlertOfAPull(t *testing.T) {
	const timer = "service#job-settle-pull-site.timer"
	r := &runs{}
	r.add(idManifest, time.Time{}, "")
	r.groupFaults([]failure{{ID: "alert:due", Kind: model.AskCheck, Causes: []string{timer}}}, time.Time{})
	faults, _ := r.groupFaults([]failure{{ID: timer, Kind: model.AskService}}, time.Time{})
	if waiting := r.listWaiting(); len(faults) != 1 || fmt.Sprint(waiting) != "[alert:due]" {
		t.Errorf("got the faults %v, and %v waits", faults, waiting)
	}
}

func TestAQuestionThatHangsHasFailed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck := make(chan struct{})
		defer close(stuck)
		for name, ask := range map[string]func(context.Context) error{
			"until its context ends": func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
			"for ever":               func(context.Context) error { <-stuck; return nil },
		} {
			if err := runWithTimeout(t.Context(), ask); !errors.Is(err, errNoAnswer) {
				t.Errorf("%s: got %v", name, err)
			}
		}
	})
}

func TestATextIsOneShortLine(t *testing.T) {
	got := shorten("a\n\tb\xff "+strings.Repeat("é", 1000), health.SecretDigests{})
	if !strings.HasPrefix(got, "a b é") || !strings.HasSuffix(got, "é…") || len(got) > maxText+len("…") {
		t.Errorf("got %q", got)
	}
}

func TestALongTextShowsNoPartOfASecret(t *testing.T) {
	secrets := health.DecodeQuestions(newState(t, asks{command("check:a", "true")}).ReadQuestions()).Secrets
	for _, at := range []int{maxText - 5, maxText + 55} { // across the cut, and across the end of the margin
		text := strings.Repeat("x", at) + "hunter2-secret" + strings.Repeat("y", 200)
		if got := shorten(text, secrets); strings.Contains(got, "h") {
			t.Fatalf("with the secret at byte %d: got %q", at, got)
		}
	}
}
