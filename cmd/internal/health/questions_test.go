package health_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
)

func TestTheObjectsOfOneTypeShareItsProgram(t *testing.T) {
	stored := &health.Questions{Name: "shop", Questions: []model.Question{
		{ID: "check:site"},
		{ID: "container#app", Program: "of containers"},
		{ID: "container#db", Program: "of containers"},
		{ID: "tunnel#office", Program: "of tunnels"},
	}}
	text := stored.Encode()
	if copies := strings.Count(string(text), "of containers"); copies != 1 {
		t.Errorf("the state has %d copies of the program: %s", copies, text)
	}
	if got := health.DecodeQuestions(text); !reflect.DeepEqual(got, stored) {
		t.Errorf("got %+v, want %+v", got, stored)
	}
}

func TestWhatIsLeftOfDamagedQuestions(t *testing.T) {
	for _, c := range []struct{ situation, text, want string }{
		{"no apply has stored any", "", "nothing"},
		{"the file is cut", `{"format":"settle.questions/v1","questions":[{"id":"a"}`, "nothing"},
		{"it has another format", `{"format":"settle.questions/v2","questions":[{"id":"a"}]}`, "nothing"},
		{"a program is missing", `{"format":"settle.questions/v1","questions":[{"id":"a","program":1}]}`, "a="},
	} {
		if got := spell(health.DecodeQuestions([]byte(c.text))); got != c.want {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}

func TestWhatIsReadOfTheAnswers(t *testing.T) {
	now := time.Date(2026, time.May, 20, 12, 0, 0, 0, time.UTC)
	all := health.Answers{
		Time: now, AccessPassed: now,
		Faults:  []model.Fault{{ID: "check:site", Text: "502", Since: now}},
		Failing: map[string]time.Time{"check:site": now},
	}
	for _, c := range []struct {
		situation, text string
		want            health.Answers
	}{
		{"all that the last check has stored", string(all.Encode()), all},
		{"nothing before the first check", "", health.Answers{}},
		{"no part of a damaged file", `{"access_passed":"2026-05-20T12:00:00Z","faults":7}`, health.Answers{}},
	} {
		if got := health.DecodeAnswers([]byte(c.text)); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", c.situation, got, c.want)
		}
	}
}
