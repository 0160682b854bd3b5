package supervisor_test

import (
	"strings"
	"testing"
)

// story applies some manifests in turn, and asks what has come of the last one.
type story struct {
	name    string
	applies string // separated by " | "
	want    string
}

func tellStories(t *testing.T, stories []story) {
	t.Helper()
	for _, c := range stories {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s, got := site{t, t.TempDir()}, ""
			for words := range strings.SplitSeq(c.applies, " | ") {
				got = s.play(words)
				t.Log(words, "->", got)
			}
			if got != c.want {
				t.Errorf("\n got: %s\nwant: %s", got, c.want)
			}
		})
	}
}

const (
	fails  = "; check:site fails"
	undone = fails + "; undone for check:site"
)

func TestWhichRunIsUndone(t *testing.T) {
	tellStories(t, []story{
		{"a run that breaks a check goes back whole", "site conf=good motd=a | site conf=bad motd=b", "conf=good motd=a" + undone},
		{"covers limits that to its resources", "covered conf=good motd=a | covered conf=bad motd=b", "conf=good motd=b" + undone},
		{"nothing that the check covers has changed", "elsewhere conf=good motd=a | elsewhere conf=bad motd=a", "conf=bad motd=a" + fails},
		{"a first run keeps its work", "site conf=bad", "conf=bad" + fails},
		{"so does a repair in several steps", "site conf=bad | site conf=worse", "conf=worse" + fails},
		{"a check with undo: false only fails the run", "alarm conf=good | alarm conf=bad", "conf=bad" + fails},
		{"so does each check with undo: manual", "site conf=good | site conf=bad --undo=manual", "conf=bad" + fails},
		{"a failed resource alone undoes nothing", "site conf=good motd=a | site conf=good motd=b fail", "conf=good motd=b"},
		{"a removal that breaks a check comes back", "needs extra=a motd=a | needs motd=a", "extra=a motd=a" + undone},
		{"a removal waits for a check that is worse", "covered conf=good extra=a | covered conf=bad", "conf=good extra=a" + undone},

		{"a part of the manifest need not work without the rest", "site conf=good motd=a | site conf=bad motd=b --only=file#conf", "conf=bad motd=a" + fails},
		{
			"the next whole run is judged together with that part",
			"site conf=good motd=a | site conf=bad motd=b --only=file#conf | site conf=bad motd=b", "conf=good motd=a" + undone,
		},
		{"a change whose refresh was skipped is not complete", "site conf=good reload | site conf=bad fail blocked", "conf=bad" + fails},
		{"it is judged with that refresh", "site conf=good reload | site conf=bad fail blocked | site conf=bad reload", "conf=good" + undone},

		{
			"a lost login takes the run back", "keys=ann motd=a | keys=typo motd=b --ssh",
			"keys=ann motd=a; check:settle/login fails; undone for check:settle/login",
		},
		{
			"also a part of the manifest, after which there may be no next run", "keys=ann | keys=typo --ssh --only=file#keys",
			"keys=ann; check:settle/login fails; undone for check:settle/login",
		},
		{
			"the undo of a part takes the login, so the rest goes back too", "covered conf=good keys=good | covered conf=bad keys=bad --ssh",
			"conf=good keys=good" + fails + "; check:settle/login fails; undone for check:site, check:settle/login",
		},
		{"a signal ends the patience, but not the rollback", "site conf=good | patient conf=bad", "conf=good" + undone},
		{"a login that failed before the run tells nothing", "keys=ben | keys=eve --ssh", "keys=eve"},
	})
}

func TestAnUndoIsJudgedToo(t *testing.T) {
	tellStories(t, []story{
		{
			"a part that breaks another check takes the rest along", "covered same conf=good extra=good motd=a | covered same conf=bad extra=bad motd=b",
			"conf=good extra=good motd=a" + undone + "; the rest for check:same",
		},
		{
			"a check with undo: false takes nothing along", "covered alike conf=good extra=good | covered alike conf=bad extra=bad",
			"conf=good extra=bad" + undone + "; check:same fails now",
		},
		{
			"nor does one that failed before the run, which the rest would not mend", "covered same conf=good extra=a | covered same conf=bad extra=bad",
			"conf=good extra=bad" + undone + "; check:same fails now",
		},
		{
			"all that has gone back is held", "covered same conf=good extra=good | covered same conf=bad extra=bad | covered same conf=bad extra=bad",
			"conf=good extra=good; held file#conf, file#extra",
		},
		{"a command keeps what it pins", "site conf=good motd=a seed | site conf=bad motd=b seed", "conf=bad motd=a" + undone + "; check:site fails now"},
	})
}

func TestAnEditedCheck(t *testing.T) {
	const first = "wants=one conf=one | "
	tellStories(t, []story{
		{"a release changes its check, and works", first + "wants=two conf=two", "conf=two"},
		{"the same release has a bug", first + "wants=two conf=bug", "conf=one" + undone},
		{"its repair has another one", first + "wants=two conf=bug | wants=two conf=bugs", "conf=one" + undone},
		{"a typo in the check undoes nothing", first + "wants=typo conf=one.1", "conf=one.1" + fails},
		{"the form that has passed last is the former one", first + "wants=two conf=two | wants=six conf=one", "conf=two" + undone},
	})
}

func TestWhatAHoldSkips(t *testing.T) {
	const mistake = "site conf=good extra=a | site conf=bad extra=a | "
	const removal = "needs extra=a motd=a | needs motd=a | "
	const held = "; held file#conf"
	tellStories(t, []story{
		{"a timer does not repeat the change", mistake + "site conf=bad extra=a", "conf=good extra=a" + held},
		{"a plan says so", mistake + "site conf=bad extra=a --plan", "conf=good extra=a" + held},
		{"the rest of the manifest is applied", mistake + "site conf=bad extra=b", "conf=good extra=b" + held},
		{"nothing is removed, because the held file may be its successor", mistake + "site conf=bad", "conf=good extra=a" + held},
		{"a correction ends the hold", mistake + "site conf=good2", "conf=good2"},
		{"a new dependent does not", mistake + "site conf=bad extra=a copy=a", "conf=good extra=a" + held},
		{"an edit of the check does", mistake + "wants=bad conf=bad extra=a", "conf=bad extra=a"},
		{"a new command with an edge earns one more try", mistake + "site conf=bad extra=a mkdir", "conf=good extra=a" + undone},
		{"and no more", mistake + "site conf=bad extra=a mkdir | site conf=bad extra=a mkdir", "conf=good extra=a" + held},
		{"so does a higher again", mistake + "site conf=bad extra=a again=1", "conf=good extra=a" + undone},
		{"once", mistake + "site conf=bad extra=a again=1 | site conf=bad extra=a again=1", "conf=good extra=a" + held},
		{"--again tries once more", mistake + "site conf=bad extra=a --again", "conf=good extra=a" + undone},
		{"after a revert, the same mistake is held again", mistake + "site conf=good | site conf=bad", "conf=good" + held},
		{"a plan ends no hold", mistake + "site conf=good2 extra=a --plan | site conf=bad extra=a", "conf=good extra=a" + held},
		{"an undone removal is held", removal + "needs motd=b", "extra=a motd=b; held file#extra"},
		{"until its resource is back", removal + "needs extra=a motd=a | needs motd=a", "extra=a motd=a" + undone},
	})
}

func TestTheHoldOfALockOut(t *testing.T) {
	const lockOut = "keys=ann motd=a | keys=typo motd=a --ssh | "
	const held = "; held file#keys"
	tellStories(t, []story{
		{"a timer cannot tell a correction from the same mistake", lockOut + "keys=typo2 motd=b", "keys=ann motd=b" + held},
		{"a revert is quiet", lockOut + "keys=ann motd=a", "keys=ann motd=a"},
		{"and ends no hold", lockOut + "keys=ann motd=a | keys=typo motd=a", "keys=ann motd=a" + held},
		{"a run over ssh ends it", lockOut + "keys=ann motd=a --ssh | keys=eve motd=a", "keys=eve motd=a"},
		{"unless it has not come to the file", lockOut + "fail late=typo2 motd=a --ssh | keys=eve motd=a", "keys=ann motd=a" + held},
	})
}
