package tested_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
)

// site is a manifest with its machine. "ana ben +ci @192.0.2.1 only_from" is the list, and a single + gives empty others.
// "ana:k1 root:k1/2" says which keys open which account with root, and from which file, "open:ADDRESS" whom the firewall admits, and "rule:R" is a narrow rule.
type site struct {
	list    *model.Access
	machine []string
}

func readSite(text string) (s site) {
	s.list = &model.Access{}
	for word := range strings.FieldsSeq(text) {
		switch {
		case word == "only_from":
			s.list.OnlyFrom = true
		case word[0] == '+':
			s.list.Others = append(append([]string{}, s.list.Others...), strings.Fields(word[1:])...)
		case word[0] == '@':
			s.list.From = append(s.list.From, word[1:])
		case strings.Contains(word, ":"):
			s.machine = append(s.machine, word)
		default:
			s.list.Admins = append(s.list.Admins, word)
		}
	}
	return s
}

// test answers the query of a run as the machine of the site would.
func (s site) test(o *tested.Outsiders) (found model.Openings) {
	o.Survey = model.AccessSurvey{Keys: map[string][]string{}}
	for _, name := range o.ListSurveyed() {
		o.Survey.Keys[name] = nil
	}
	for _, word := range s.machine {
		if name, value, _ := strings.Cut(word, ":"); name == "rule" {
			o.Survey.NarrowRules = append(o.Survey.NarrowRules, value)
		} else if slices.Contains(o.ListSurveyed(), name) {
			key, file, _ := strings.Cut(value, "/")
			o.Survey.Keys[name] = append(o.Survey.Keys[name], key)
			o.Survey.Places = append(o.Survey.Places, model.KeyPlace{Account: name, Key: key, File: "file" + file})
		}
	}
	q := o.Query()
	for _, word := range s.machine {
		switch name, value, _ := strings.Cut(word, ":"); name {
		case "rule":
		case "open":
			if value == "internet" && q.TriesInternet || slices.Contains(q.Addresses, value) {
				found = append(found, model.Opening{From: value, Result: model.AccessOpen})
			}
		default:
			result := map[bool]model.AccessResult{true: model.AccessUnknown, false: model.AccessOpen}[value == "?"]
			if slices.Contains(q.Accounts, name) || q.TriesAllLocal && !slices.Contains(q.Allowed, name) {
				found = append(found, model.Opening{Account: name, Result: result})
			}
			if slices.Contains(q.Keys, value) {
				found = append(found, model.Opening{Account: name, Key: value, Result: result})
			}
		}
	}
	return found
}

// runSites applies each site to the machine of the one before, and tells what the last run reports.
// After "--only" a run has a selection, and after "by hand" the machine has changed before the run.
// "undo ana:k1" gives a key back, and after "held" a run skips the resource that has taken it.
func runSites(sites []string) string {
	var memory tested.Memory
	var earlier site
	var told []string
	for _, text := range sites {
		if returned, isUndo := strings.CutPrefix(text, "undo "); isUndo {
			name, key, _ := strings.Cut(returned, ":")
			memory.AddReturned([]undo.Reentry{{Account: name, Key: key, IDs: []string{"user#" + name}}})
			earlier.machine = append(earlier.machine, returned)
			continue
		}
		text, isHeld := strings.CutPrefix(text, "held")
		text, isPartial := strings.CutPrefix(text, "--only")
		text, isByHand := strings.CutPrefix(text, "by hand")
		s := readSite(text)
		if isByHand {
			earlier = s
		}
		o := &tested.Outsiders{Former: memory, List: s.list, IsPartial: isPartial}
		before := o.ListViolations(earlier.test(o))
		o.Before = &tested.OutsidersBaseline{Survey: o.Survey, Violations: before}
		o.AcceptReturned(func(string) bool { return !isHeld })
		openings := s.test(o)
		violations := o.ListViolations(openings)
		told = nil
		for _, v := range violations {
			told = append(told, map[bool]string{true: "fails: ", false: "note: "}[o.Fails(v)]+strings.TrimRight(v.Reason, ": "))
		}
		for _, alert := range o.ListAlerts(openings) {
			told = append(told, "once: "+strings.TrimRight(alert.Message, ": "))
		}
		next := tested.Memory{List: s.list}
		o.Remember(&next, violations)
		memory, earlier = tested.DecodeMemory(next.Encode()), s
		if memory.IsViolated != slices.ContainsFunc(violations, model.Opening.IsOpen) {
			return "the memory is wrong"
		}
	}
	return strings.Join(told, "; ")
}

func TestWhoMustStayOut(t *testing.T) {
	const debian, formerKey = "debian can become root over ssh", "the previous key k2 of ben still opens root and gives root"
	const rotated, returned = "ana + ana:k1 > ana + ana:k2 > undo ana:k1 > ", "settle undo has brought back the key k1, which opens ana and gives root"
	for _, c := range []struct{ situation, sites, want string }{
		{"without others, another account is no matter", "ana debian:k", ""},
		{"empty others forbid it", "ana + debian:k", "fails: " + debian},
		{"root counts as one", "ana +ci ci:k1 root:k2", "fails: root can become root over ssh"},
		{"a violation that stands is a note", "ana + debian:k > ana + debian:k", "note: " + debian},
		{"so is one that was made by hand", "ana + > by hand ana + debian:k", "note: " + debian},
		{"the run that causes it fails", "ana + > ana + debian:k", "fails: " + debian},
		{"so does one that makes it certain", "ana + debian:? > ana + debian:k", "fails: " + debian},
		{"an edit of the admins fails while it stands", "ana + debian:k > ana ben + debian:k", "fails: " + debian},
		{"so does the key itself", "ana debian:k > ana + debian:k", "fails: " + debian},
		{"so does an edit of others", "ana +ci debian:k > ana + debian:k", "fails: " + debian},
		{"so does only_from", "ana @a open:internet > ana @a only_from open:internet", "fails: internet reaches sshd"},
		{"a part of the manifest need not close it", "ana debian:k > --only ana + debian:k", "note: " + debian},
		{"unknown fails nothing", "ana + debian:?", "note: it is unknown whether debian can become root over ssh"},

		{"a leaver's key opens one of others", "ana ben +root ben:k2 root:k2 > ana +root root:k2", "fails: " + formerKey},
		{"so does a replaced key", "ben +root ben:k2 root:k2 > ben +root ben:k3 root:k2", "fails: " + formerKey},
		{"it is remembered", "ben +root ben:k2 > ben +root ben:k3 > ben +root ben:k3 root:k2", "fails: " + formerKey},
		{"also from before the key others", "ben ben:k2 root:k2 > ben ben:k3 root:k2 > ben +root ben:k3 root:k2", "fails: " + formerKey},
		{"until an admin has it again", "ben +root ben:k2 root:k2 > ben +root root:k2 > ben +root ben:k2 root:k2", "once: the previous key k2 opens ben again: it is in file"},
		{"a key that has moved to a renamed admin is not taken", "ben +root ben:k2 root:k2 > benno +root benno:k2 root:k2", ""},
		{"an admin who moves to others keeps the keys", "ana ci ci:k > ana +ci ci:k", ""},
		{"also in a second edit, as the violation advises", "ana ci + ci:k > ana + ci:k > ana +ci ci:k", ""},
		{"but not a key that it has lost before", "ana ben +root ben:k2 > ana ben +root ben:k3 > ana +root +ben ben:k3 root:k2", "fails: " + formerKey},
		{"a leaver whose account stays loses them", "ana ben +root ben:k2 root:k2 > ana +root ben:k2 root:k2", "fails: ben can become root over ssh; fails: " + formerKey},

		{"a key that settle undo has given back is a violation", rotated + "held ana + ana:k1", "note: " + returned},
		{"for as long as its resource is held", rotated + "held ana + ana:k1 > held ana + ana:k1", "note: " + returned},
		{"until it is gone", rotated + "held ana + ana:k2", ""},
		{"or an apply declares it", rotated + "ana + ana:k1 > held ana + ana:k1", ""},
		{"it needs others", rotated + "held ana ana:k1", ""},
		{"that holds for the key of one of others too", "ana +ci > undo ci:k1 > held ana +ci ci:k1", "note: " + strings.Replace(returned, "ana", "ci", 1)},
		{
			"such a key must not open another account either", "ben +root > undo ben:k2 > held ben +root root:k2 ben:k2",
			"fails: " + formerKey + "; note: settle undo has brought back the key k2, which opens ben and gives root",
		},

		{"a removed key in another file is named", "ana ana:k1 ana:k1/2 > ana ana:k2 ana:k1/2", "once: the removed key k1 still opens ana: it is also in file2"},
		{"but not again", "ana ana:k1 ana:k1/2 > ana ana:k1/2 > ana ana:k1/2", ""},
		{"a key that moves to another file is not removed", "ana ana:k1 > ana ana:k1/2", ""},
		{"a new account that inherits a leaver's key is named", "ana ben ben:k1/2 > ana > ana ben ben:k2 ben:k1/2", "once: the previous key k1 opens ben again: it is in file2"},

		{"a leaver who still gets root is named", "ana ben ben:k2 > ana ben:k2", "once: ben has left admins, and can still become root over ssh"},
		{"only once", "ana ben ben:k2 > ana ben:k2 > ana ben:k2", ""},
		{"and not by a part of the manifest", "ana ben ben:k2 ana:k1 > --only ana ben:k2 ana:k1", ""},
		{"a removed key that opens root is named", "ana ben ben:k2 root:k2 > ana root:k2", "once: " + formerKey},
		{"that too only once", "ana ben ben:k2 root:k2 > ana root:k2 > ana root:k2", ""},
		{"a key that another admin shares is named", "ana ben + ana:k2 ben:k2 > ana + ana:k2", "once: the previous key k2 of ben still opens ana and gives root"},
		{"and so is what else it opens", "ana ben +root ana:k2 ben:k2 root:k2 > ana +root ana:k2 root:k2", "once: " + formerKey + "; once: the previous key k2 of ben still opens ana and gives root"},
		{"that is a violation once no admin has it", "ana ben +root ana:k2 ben:k2 root:k2 > ana +root ana:k2 root:k2 > by hand ana +root root:k2", "note: " + formerKey},
		{"a narrowed rule beside an open port is named", "ana > ana rule:r open:internet", "once: this run has limited a rule for ssh, but all addresses still reach sshd"},
		{"an older narrow rule is not", "ana rule:r open:internet > ana rule:r open:internet", ""},

		{"an address that has left has to be closed", "ana @a @b only_from open:b > ana @a only_from open:b", "fails: b reaches sshd"},
		{"also later", "ana @a @b > ana @a > ana @a only_from > ana @a only_from open:b", "fails: b reaches sshd"},
		{"unless a network has it", "ana @192.0.2.9 > ana @192.0.2.0/24 only_from open:192.0.2.9", ""},
		{"a network that has shrunk has left", "ana @192.0.2.0/24 > ana @192.0.2.0/26 only_from open:192.0.2.0/24", "fails: 192.0.2.0/24 reaches sshd"},
		{"without only_from it may stay open", "ana @a @b > ana @a open:b", ""},
	} {
		if got := runSites(strings.Split(c.sites, " > ")); got != c.want {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}

func TestOnlyTheLastFormerAddressesAreKept(t *testing.T) {
	o := tested.Outsiders{List: list("ana @a"), Former: tested.Memory{List: list("ana @a @newest")}}
	for n := range 30 {
		o.Former.Left = append(o.Former.Left, fmt.Sprint(n))
	}
	if left := o.ListRemovedAddresses(); len(left) != 20 || left[0] != "newest" {
		t.Errorf("got %q", left)
	}
}
