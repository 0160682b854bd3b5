package health_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
)

// form is the Spec of a check.
type form struct {
	model.FactReader
	text string
}

func (f form) Form() []byte {
	if f.text == "" {
		return nil
	}
	return []byte(f.text)
}

func (f form) FormWithoutMode() []byte { return f.Form() }

// newApply reads words such as "service#a=2:failed": an id, the form of its question, and what the apply has made of it.
// Without a form, the manifest has no question of that id.
func newApply(text string) *health.Apply {
	a := &health.Apply{Manifest: &model.Manifest{}, Report: &model.Report{}, IsWhole: !strings.Contains(text, "part"), IsHeld: strings.Contains(text, "held")}
	var services []model.Question
	for word := range strings.FieldsSeq(text) {
		id, rest, _ := strings.Cut(word, "=")
		version, outcome, _ := strings.Cut(rest, ":")
		c := model.Check{ID: id, Spec: form{text: version}}
		switch {
		case id == "undone":
			a.Report.Undo = &model.UndoReport{Worse: []string{"check:a"}}
		case strings.HasPrefix(id, model.AlertPrefix):
			a.Manifest.Alerts = append(a.Manifest.Alerts, model.Alert{Check: c})
		case strings.HasPrefix(id, model.CheckPrefix):
			a.Manifest.Checks = append(a.Manifest.Checks, c)
			a.Report.Checks = append(a.Report.Checks, model.CheckReport{ID: id, Status: model.CheckStatus(outcome)})
		case strings.HasPrefix(id, "service#"):
			if version != "" {
				services = append(services, model.Question{ID: id, Kind: model.AskService, Form: []byte(version)})
			}
			a.Report.Resources = append(a.Report.Resources, newResult(id, outcome)...)
		}
	}
	a.Types = []model.Type{{Name: "file"}, {Name: "service", ListQuestions: func() []model.Question { return services }}}
	return a
}

func newResult(id, outcome string) []model.ResourceReport {
	var r model.ResourceReport
	r.ID, r.Status = id, model.Stable
	if name, isOfRole := strings.CutPrefix(id, "service#of-"); isOfRole {
		r.Instances = []string{"role#" + name}
	}
	switch outcome {
	case "unselected":
		return nil
	case "failed":
		r.Status = model.Failed
	case "guarded":
		r.Causes = []model.Cause{{Kind: model.CauseGuard}}
	}
	return []model.ResourceReport{r}
}

func TestWhatAnApplyStores(t *testing.T) {
	for _, c := range []struct{ situation, applies, want string }{
		{"a new check is stored although it fails", "check:a=1:failed", "check:a=1"},
		{"an edit that passes replaces it", "check:a=1:passed > check:a=2:passed", "check:a=2"},
		{"one that fails does not", "check:a=1:passed > check:a=2:failed", "check:a=1"},
		{"an alert is always replaced", "alert:a=1 > alert:a=2", "alert:a=2"},
		{"what has left the manifest is dropped", "alert:a=1 check:a=1:passed service#a=1 > alert:b=1", "alert:b=1"},
		{"a service waits for its first success", "service#a=1:failed", ""},
		{"a later failure keeps it", "service#a=1 > service#a=2:failed", "service#a=1"},
		{"a guard drops it", "service#a=1 > service#a=1:guarded", ""},
		{"so does ensure: stopped, also in a part", "service#a=1 > part service#a=", ""},
		{"a removal that fails keeps it", "service#a=1 > service#a=:failed", "service#a=1"},
		{"a first apply of a part stores nothing", "part service#a=1", "nothing"},
		{"a part keeps the others", "service#a=1 service#b=1 alert:a=1 > part service#a=2 service#b=2:unselected", "alert:a=1 service#a=2 service#b=1"},
		{"a part adds only checks that pass", "> part check:a=1:passed check:b=1:not_asked alert:a=1", "check:a=1"},
		{"a hold makes an apply a part", "alert:a=1 > held alert:a=2 check:a=1:passed", "alert:a=1 check:a=1"},
		{"but a new alert is asked", "> held alert:a=1 alert:service#a/due=1 service#a=", "alert:a=1 alert:service#a/due=1"},
		{"unless its instance is left out", "> held alert:service#a/due=1 service#a=:failed", ""},
		{"or a resource of it", "> held alert:role#a/due=1 service#of-a=:failed alert:role#b/due=1 service#of-b=", "alert:role#b/due=1"},
		{"an alert that has left goes during a hold", "alert:a=1 alert:b=1 > held alert:b=1", "alert:b=1"},
		{"a hold does not keep the first questions out", "held alert:a=1", "alert:a=1"},
		{"an undone apply stores nothing", "check:a=1:passed > undone check:a=2:passed service#a=1", "check:a=1"},
	} {
		if got := spell(store(c.applies)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}

// store returns the questions in the state after some applies, with ">" between them.
func store(applies string) (stored *health.Questions) {
	for text := range strings.SplitSeq(applies, ">") {
		stored = health.DecodeQuestions(newApply(text).Update(stored).Encode())
	}
	return stored
}

func TestWhetherACheckIsAskedAsTheLastApplyAskedIt(t *testing.T) {
	for _, c := range []struct {
		situation, applies string
		has, asks          bool
	}{
		{"it has passed", "check:a=1:passed", true, true},
		{"it fails without an edit", "check:a=1:passed > check:a=1:failed", true, true},
		{"an edit that fails leaves the former question in force", "check:a=1:passed > check:a=2:failed", true, false},
		{"until the edit passes", "check:a=1:passed > check:a=2:failed > check:a=2:passed", true, true},
		{"or is taken back", "check:a=1:passed > check:a=2:failed > check:a=1:failed", true, true},
		{"a sensitive check is listed, and not asked", "check:a=:passed", true, false},
		{"it has left the manifest", "check:a=1:passed > check:b=1:passed", false, false},
		{"no apply has stored the questions", "part check:a=1:passed", false, false},
	} {
		stored := store(c.applies)
		if stored.Has("check:a") != c.has || stored.RunsCurrentVersion("check:a") != c.asks {
			t.Errorf("%s: has %t, asks %t", c.situation, stored.Has("check:a"), stored.RunsCurrentVersion("check:a"))
		}
	}
}

func TestWhichFaultsExplainACheck(t *testing.T) {
	requiring := func(kind, name string, upstream ...model.Edge) model.Resource {
		return model.Resource{Type: kind, Name: name, Upstream: upstream}
	}
	resources := []model.Resource{
		requiring("service", "db"),
		requiring("file", "conf"),
		requiring("service", "app", model.Edge{On: 0}, model.Edge{On: 1}),
		requiring("file", "site", model.Edge{On: 2}),
	}
	for _, c := range []struct{ situation, covers, want string }{
		{"none without covers", "", ""},
		{"a resource that it covers", "file#conf", "file#conf"},
		{"a service that such a resource requires, but no file", "service#app", "service#app service#db"},
		{"only one that it requires directly", "file#site", "file#site service#app"},
		{"each of them once", "service#db service#app", "service#app service#db"},
	} {
		a := newApply("check:a=1:passed service#app=1 service#db=1")
		a.Manifest.Resources = resources
		a.Manifest.Checks[0].Covers = strings.Fields(c.covers)
		if got := strings.Join(a.Update(nil).Questions[0].Causes, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}

func spell(stored *health.Questions) string {
	if stored == nil {
		return "nothing"
	}
	var words []string
	for _, q := range stored.Questions {
		words = append(words, q.ID+"="+string(q.Form))
	}
	return strings.Join(words, " ")
}

func TestSumsHideSecrets(t *testing.T) {
	long := "token-" + strings.Repeat("0123456789", 8)
	a := newApply("alert:a=1")
	a.Secrets = []string{"hunter 2&x", long, "first line\nsecond line", "abcd", "cdef"}
	text := a.Update(nil).Encode()
	stored := health.DecodeQuestions(text)
	if again := a.Update(stored).Encode(); !slices.Equal(again, text) || strings.Contains(string(text), "hunter") {
		t.Errorf("the second apply stores:\n%s\nthe first:\n%s", again, text)
	}
	for said, want := range map[string]string{
		"no secret here":              "no secret here",
		"a hunter 2&x, hunter 2&x":    "a ***, ***",
		"https://a:hunter%202%26x@db": "https://a:***@db",
		"<" + long + ">":              "<***>",
		"cut " + long[:40]:            "cut ***",
		"a second line.":              "a ***.",
		"-abcdef-":                    "-***-",
	} {
		if got := stored.Secrets.Redact(said); got != want {
			t.Errorf("%q: got %q, want %q", said, got, want)
		}
	}
}

func TestWhichSecretsHaveSums(t *testing.T) {
	for _, c := range []struct{ situation, next, secret, want string }{
		{"a former secret goes with its question", "check:a=2:passed", "new-secret", "old-secret ***"},
		{"it stays hidden while the former question is in force", "check:a=2:failed", "new-secret", "*** ***"},
		{"a service prints nothing", "service#a=1", "new-secret", "no sums"},
		{"the manifest has no secret any more", "check:a=2:passed", "", "no sums"},
	} {
		first := newApply("check:a=1:passed")
		next := newApply(c.next)
		first.Secrets = []string{"old-secret"}
		next.Secrets = strings.Fields(c.secret)
		sums := next.Update(first.Update(nil)).Secrets
		got := sums.Redact("old-secret new-secret")
		if sums.Salt == "" {
			got = "no sums"
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}
