package tested_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
)

// list reads "ana ben @office @vpn". "" is no list.
func list(text string) *model.Access {
	if text == "" {
		return nil
	}
	a := &model.Access{}
	for word := range strings.FieldsSeq(text) {
		if address, ok := strings.CutPrefix(word, "@"); ok {
			a.From = append(a.From, address)
		} else {
			a.Admins = append(a.Admins, word)
		}
	}
	return a
}

// rows gives the rows of a list their results, in the order of the test.
func rows(joined *model.Access, results string) (all model.AccessRows) {
	from := joined.ListAddresses()
	for i, result := range strings.Fields(results) {
		all = append(all, model.AccessRow{Admin: joined.Admins[i/len(from)], From: from[i%len(from)], Result: model.AccessResult(result), Reason: result})
	}
	return all
}

// If the best row was unknown, a run is a lock-out only when all rows say no afterwards. A run with --only or tags
// does not fail for a new admin; the next whole run tests that admin.
func TestWhatFollowsFromTwoTests(t *testing.T) {
	for _, c := range []struct{ situation, former, list, before, now, want string }{
		{"nothing is lost", "ana ben", "ana ben", "root root", "root root", "keeps ana ben, trusts"},
		{"one of two admins is lost", "ana ben", "ana ben", "root root", "root no", "fails ben, keeps ana ben, trusts"},
		{"an admin who was out before fails no run", "ana ben", "ana ben", "root no", "root no", "keeps ana ben, trusts"},
		{"one of two addresses is lost", "ana @a @b", "ana @a @b", "root root", "root no", "keeps ana, trusts"},
		{"a new admin has to get in", "ana", "ana ben", "root no", "root no", "fails ben, keeps ana ben, trusts"},
		{"all are lost", "ana ben", "ana ben", "root root", "no no", "fails ana ben, lock-out, keeps ana ben"},
		{"an admin with a certificate is no proof", "ana ben", "ana ben", "root unknown", "no unknown", "fails ana, lock-out, keeps ana ben"},
		{"a move to certificates is no lock-out", "ana", "ana", "root", "unknown", "keeps ana"},
		{"a firewall closes for admins with certificates", "ana ben", "ana ben", "unknown unknown", "no no", "lock-out, keeps ana ben"},
		{"one of these may still get in", "ana ben", "ana ben", "unknown unknown", "no unknown", "keeps ana ben"},
		{"a ban from before the run undoes nothing", "ana", "ana", "no", "no", "keeps ana"},
		{"a first run that lets nobody in is tested again", "", "ana", "no", "no", "fails ana"},
		{"the run that adds the key is protected", "", "ana", "root", "no", "fails ana, lock-out"},
		{"a leaver may lose access", "ana ben", "ana", "root root", "root no", "keeps ana, trusts"},
		{"a leaver who still gets in is no help", "ana ben", "ana", "root root", "no root", "fails ana, lock-out, keeps ana ben, trusts"},
		{"a handover", "ana", "ben", "no root", "root no", "keeps ben, trusts"},
		{"a handover to an admin who cannot get in", "ana", "ben", "no root", "no no", "fails ben, lock-out, keeps ana"},
		{"the same while the former admin gets in", "ana", "ben", "no root", "no root", "fails ben, keeps ana, trusts"},
		{"the wrong one of two addresses is closed", "ana @a @b", "ana @b", "root root", "no root", "fails ana, lock-out, keeps ana, trusts"},
		{"an edit of the list alone", "ana", "ana ben", "", "root no", "fails ben, keeps ana ben, trusts"},
		{"--only need not create a new admin", "ana", "ana ben", "root no", "root no", "keeps ana, trusts"},
	} {
		tests := tested.Comparison{Former: tested.Memory{List: list(c.former)}, List: list(c.list), IsPartial: strings.HasPrefix(c.situation, "--only")}
		joined := tests.Former.Join(tests.List)
		tests.Before, tests.Now = rows(joined, c.before), rows(joined, c.now)
		var got []string
		if failed := tested.ListAdmins(tests.ListFailures()); failed != nil {
			got = append(got, "fails "+strings.Join(failed, " "))
		}
		if tests.IsLockOut() {
			got = append(got, "lock-out")
		}
		next := tests.Remember()
		if next = tested.DecodeMemory(next.Encode()); next.List != nil {
			got = append(got, "keeps "+strings.Join(next.List.Admins, " "))
		}
		if next.GetsIn {
			got = append(got, "trusts")
		}
		if told := strings.Join(got, ", "); told != c.want {
			t.Errorf("%s: got %q, want %q", c.situation, told, c.want)
		}
	}
}

func TestEditsOfTheList(t *testing.T) {
	for _, c := range []struct {
		situation, former, list string
		isEdited, moves         bool
	}{
		{"another order is no edit", "ana ben @a @b", "ben ana @b @a", false, false},
		{"the first list is believed", "", "ana @a", true, false},
		{"so are the first addresses", "ana", "ana @a", true, false},
		{"ssh opens to the internet", "ana @a", "ana", true, false},
		{"a former address stays", "ana @a @b", "ana @b @c", true, false},
		{"a network takes in a former address", "ana @192.0.2.9", "ana @192.0.2.0/24", true, false},
		{"a network shrinks", "ana @192.0.2.0/24", "ana @192.0.2.0/26", true, true},
		{"no former address stays", "ana @a", "ana @b", true, true},
	} {
		m := tested.Memory{List: list(c.former)}
		if m.IsEdited(list(c.list)) != c.isEdited || m.ReplacesAllAddresses(list(c.list)) != c.moves {
			t.Errorf("%s: want edited %t and moved %t", c.situation, c.isEdited, c.moves)
		}
	}
}

func TestRowsWithOneReasonShareAPhrase(t *testing.T) {
	got := tested.Describe(rows(list("ana ben eve @a @b"), "x x x x x y"))
	if want := []string{"ana, ben from a, b: x", "eve from a: x", "eve from b: y"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
