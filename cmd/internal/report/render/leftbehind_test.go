package render

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestNoNoteAdvisesToForgetAccess(t *testing.T) {
	t.Parallel()
	left := func(id, kind, name, kept string) model.LeftBehind {
		return model.LeftBehind{ID: id, Object: model.Object{Kind: kind, Name: name}, Kept: kept}
	}
	const prune, lock = "remove with --prune", "a leaver whose account has not expired can log in until you declare it with locked: true or ensure: absent"
	account, file := left("user#ben", model.ObjectUser, "ben", "it is held"), left("file#/a", model.ObjectPath, "/a", "it is held")
	for _, c := range []struct {
		situation string
		list      []model.LeftBehind
		want      []string
	}{
		{"an account", []model.LeftBehind{account}, []string{lock}},
		{
			"root, who is no leaver",
			[]model.LeftBehind{left("user#root", model.ObjectUser, "root", "it was there before")},
			[]string{"settle forget user#root keeps it for good, and ends this note"},
		},
		{
			"root with keys",
			[]model.LeftBehind{left("user#root", model.ObjectUser, "root", "it was there before"), left("user#root", model.ObjectKeys, "root", "")},
			[]string{"declare root again, with only the keys that should stay", prune},
		},
		{
			"the kept keys of root",
			[]model.LeftBehind{left("user#root", model.ObjectKeys, "root", "they may be the only way in")},
			[]string{"declare root again, with only the keys that should stay"},
		},
		{"another object of its resource", []model.LeftBehind{left("user#ben", model.ObjectGroup, "ben", ""), account}, []string{prune, lock}},
		{"a file beside it", []model.LeftBehind{account, file}, []string{lock, "settle forget file#/a keeps it for good, and ends this note"}},
		{"a membership", []model.LeftBehind{left("user#ben", model.ObjectMembership, "ben in sudo", "")}, []string{prune}},
		{"the keys of a user", []model.LeftBehind{left("user#ben", model.ObjectKeys, "ben", "")}, []string{prune}},
		{"a file of sudo", []model.LeftBehind{left("file#ben", model.ObjectPath, "/etc/sudoers.d/ben", "")}, []string{prune}},
		{"a file of keys", []model.LeftBehind{left("file#ben", model.ObjectPath, "/etc/ssh/authorized_keys/ben", "")}, []string{prune}},
		{
			"a kept file of sshd",
			[]model.LeftBehind{left("file#ben", model.ObjectPath, "/etc/ssh/sshd_config.d/ben.conf", "it was edited")},
			[]string{"if it lets a leaver in, remove it by hand; otherwise declare it again"},
		},
		{
			"a single key",
			[]model.LeftBehind{left("authorized_key#ben", objectAuthorizedKey, "ben", "")},
			[]string{prune + "; a key still logs in until it is pruned or declared with ensure: absent"},
		},
	} {
		var got []string
		for _, note := range leftBehindNotes(&model.Report{LeftBehind: c.list}) {
			got = append(got, note.Suggestion)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}
