package walk_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
)

func TestAnUndoneRemovalOfARuleForSSHIsNotToBeForced(t *testing.T) {
	const objection, held = "it is the last rule for ssh; use force", "its removal was undone, and would close ssh"
	access := &model.Access{Admins: []string{"ana"}}
	for _, c := range []struct {
		name      string
		access    *model.Access
		keepsGate bool
		undone    string
		want      string
	}{
		{"the undo takes the place of the objection of the firewall", access, true, "rule#ssh", held},
		{"the manifest lacks the key access", nil, true, "rule#ssh", objection},
		{"the firewall objects for another reason than ssh", access, false, "rule#ssh", objection},
		{"another change was undone", access, true, "file#other", objection},
	} {
		t.Run(c.name, func(t *testing.T) {
			says := model.Decision{Keep: objection}
			says.KeepsGate = c.keepsGate
			s := situation{
				declared:   []declared{{id: "file#motd"}},
				departed:   []departed{{id: "rule#ssh", says: says}},
				supervisor: answers{undone: c.undone},
			}
			m := s.makeMachine(t)
			journal := s.record(m)
			in := schedule.Input{Review: s.describe(m, journal.replay().Creations)}
			in.Review.Whole.Access = c.access
			in.Selected = in.Review.Whole
			w := s.makeWalk(in, m, journal)
			results, stop := w.Run(t.Context(), nil)
			left, err := w.Finish(t.Context(), results)
			if err != nil {
				t.Fatal(err)
			}
			if report := describeResults(results) + describeEnd(left, w.Notes, stop); !strings.Contains(report, c.want) || m.acts != nil {
				t.Errorf("want %q and no act, got %q and:\n%s", c.want, m.acts, report)
			}
		})
	}
}
