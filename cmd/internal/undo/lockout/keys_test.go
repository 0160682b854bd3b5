package lockout_test

import (
	"bytes"
	"crypto/ed25519"
	"slices"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/settle-cm/settle/model"
)

// keyFiles has the ssh keys of each account. Each letter stands for one key.
type keyFiles map[string]string

// describe returns the files as a survey reads them, and as a plan predicts those that differ from previous.
func (f keyFiles) describe(t *testing.T, previous keyFiles) (survey model.AccessSurvey, _ *model.PlannedState) {
	t.Helper()
	var planned model.Outcomes
	survey.Keys = map[string][]string{}
	for account, letters := range f {
		file, text := "/keys/"+account, ""
		survey.Keys[account] = nil
		for _, letter := range []byte(letters) {
			key, err := ssh.NewPublicKey(ed25519.PublicKey(bytes.Repeat([]byte{letter}, ed25519.PublicKeySize)))
			must(t, err)
			text += string(ssh.MarshalAuthorizedKey(key))
			survey.Keys[account] = append(survey.Keys[account], ssh.FingerprintSHA256(key))
			survey.Places = append(survey.Places, model.KeyPlace{Account: account, Key: ssh.FingerprintSHA256(key), File: file})
		}
		if letters != previous[account] {
			planned.Add(account, true, []model.Outcome{{Object: model.PathObject(file), Content: func() (string, error) { return text, nil }}})
		}
	}
	return survey, planned.PlannedState()
}

func TestNoteOnReplacedKeys(t *testing.T) {
	isNote := func(w model.Problem) bool { return w.Note && w.IsAlert && strings.Contains(w.Message, "every ssh key") }
	for _, c := range []struct {
		name, admins  string
		before, after keyFiles
		want          bool
	}{
		{"all keys are replaced", "ana ben", keyFiles{"ana": "a", "ben": "b"}, keyFiles{"ana": "x", "ben": "y"}, true},
		{"one admin keeps a key", "ana ben", keyFiles{"ana": "a", "ben": "b"}, keyFiles{"ana": "x", "ben": "b"}, false},
		{"only a removed admin keeps a key", "ana", keyFiles{"ana": "a", "ben": "b"}, keyFiles{"ana": "x", "ben": "b"}, true},
		{"a key is added", "ana", keyFiles{"ana": "a"}, keyFiles{"ana": "xa"}, false},
		{"the old key is removed later", "ana", keyFiles{"ana": "xa"}, keyFiles{"ana": "x"}, false},
		{"the first key", "ana", keyFiles{"ana": ""}, keyFiles{"ana": "a"}, false},
		{"an admin is renamed", "ben", keyFiles{"ana": "a", "ben": ""}, keyFiles{"ana": "", "ben": "a"}, false},
		{"an account is unreadable", "ana ben", keyFiles{"ana": "a"}, keyFiles{"ana": "x"}, false},
	} {
		onServer(t, c.name, func(s *server) {
			s.survey, _ = c.before.describe(s.t, nil)
			s.accept(anaAndBen, "ana ben")
			after, planned := c.after.describe(s.t, c.before)

			s.list, s.isPlan = listAdmins(c.admins), true
			plan := s.start()
			s.run.Walked.Planned = planned
			plan.Verify(s.t.Context(), nil, nil, nil)
			expect(s.t, "the plan has the note", slices.ContainsFunc(s.run.Report().Warnings, isNote), c.want)

			s.isPlan, s.hasConnection = false, true
			p := s.change(c.admins)
			s.survey = after
			s.finish(p)
			expect(s.t, "the apply has the note", slices.ContainsFunc(s.run.Report().Warnings, isNote), c.want)
		})
	}
}

func TestReplacedKeysAreUnmetOnceWithoutAConnection(t *testing.T) {
	onServer(t, "timer", func(s *server) {
		s.survey, _ = keyFiles{"ana": "a"}.describe(s.t, nil)
		s.accept(ana, "ana")
		for _, want := range []int{1, 0} {
			p := s.change("ana")
			s.survey, _ = keyFiles{"ana": "x"}.describe(s.t, nil)
			s.finish(p)
			expect(s.t, "unmet differences", len(s.run.ListUnmet()), want)
		}
	})
}
