package health

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestRollbackOfABuiltinCheck(t *testing.T) {
	const id = "service#web"
	own, other := map[string]bool{id: true}, map[string]bool{"file#motd": true}
	for _, c := range []struct {
		name, addedBy  string
		restored, left map[string]bool
		isKept         bool
	}{
		{"the service is stopped, and another change stays", "undone", own, other, false},
		{"the service stays", "undone", other, own, true},
		{"a later run has added the service", "later", other, nil, true},
		{"a later run has stored the check of the stopped service", "later", own, nil, false},
		{"an earlier release has stored the check", "", other, nil, false},
	} {
		rollback := Rollback{Runs: []string{"undone"}, Restored: c.restored, Left: c.left}
		current := &Questions{Questions: []model.Question{{ID: id}}, addedBy: map[string]string{id: c.addedBy}}
		if got := rollback.Update(&Questions{}, current).Has(id); got != c.isKept {
			t.Errorf("%s: the check is kept: %t", c.name, got)
		}
	}
}

func TestRollbackRedactsTheSecretsOfBothVersions(t *testing.T) {
	before := &Questions{Questions: []model.Question{{ID: "check:old"}}, Secrets: SecretDigests{}.next([]string{"old-password"}, false)}
	current := &Questions{
		Questions: []model.Question{{ID: "check:new"}}, Secrets: before.Secrets.next([]string{"new-password"}, false),
		addedBy: map[string]string{"check:new": "later"},
	}
	rollback := Rollback{Restored: map[string]bool{"file#conf": true}}
	if got := rollback.Update(before, current).Secrets.Redact("old-password new-password"); got != "*** ***" {
		t.Errorf("got %q", got)
	}
}

func TestPartialRollbackOfAnEarlierCheck(t *testing.T) {
	rollback := Rollback{Restored: map[string]bool{"file#conf": true}, Left: map[string]bool{"exec#notify": true}}
	for _, c := range []struct {
		name      string
		current   []model.Question
		wantTries int
	}{
		{"an edited check", []model.Question{{ID: "check:site", Tries: 2}}, 1},
		{"a deleted check", nil, 1},
		{"an edited check of a change that stays", []model.Question{{ID: "check:site", Tries: 2, Causes: []string{"exec#notify"}}}, 2},
	} {
		before := &Questions{Questions: []model.Question{{ID: "check:site", Tries: 1}}}
		if got := rollback.Update(before, &Questions{Questions: c.current}).Questions; len(got) != 1 || got[0].Tries != c.wantTries {
			t.Errorf("%s: got %+v", c.name, got)
		}
	}
}
