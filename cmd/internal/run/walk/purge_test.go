package walk_test

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

const stray = "/srv/conf/stray"

var purging = declared{id: "file#conf", purges: true}

func TestADirectoryAndItsPurgeHaveOneResult(t *testing.T) {
	files := []string{stray}
	changing := declared{id: "file#conf", purges: true, isDue: true, says: model.Decision{Reason: "mode differs"}}
	check(t, []situation{{
		name:     "only the purge acts",
		declared: []declared{purging}, files: files,
		acts: "purge stray", says: []string{"file#conf changed: has undeclared entries"}, omits: []string{"(purge)"},
	}, {
		name:     "only the directory acts",
		declared: []declared{changing},
		acts:     "file#conf", says: []string{"file#conf changed: mode differs\n"},
	}, {
		name:     "both act",
		declared: []declared{changing}, files: files,
		acts: "file#conf; purge stray", says: []string{"file#conf changed: mode differs; has undeclared entries"},
	}, {
		name:     "the directory fails",
		declared: []declared{{id: "file#conf", purges: true, isDue: true, fails: true}}, files: files,
		acts: "file#conf fails", says: []string{"file#conf failed: exit 1"},
	}, {
		name:     "the purge of an unchanged directory waits",
		declared: []declared{purging, failing}, files: files,
		acts: "exec#backup fails",
		says: []string{"file#conf skipped: its removal waits", "left entries /srv/conf: waits for exec#backup"},
	}, {
		name:     "the purge of a changed directory waits",
		declared: []declared{changing, failing}, files: files,
		acts: "file#conf; exec#backup fails", says: []string{"file#conf changed: mode differs\n"},
	}, {
		name:     "fail_fast ends the run between the two",
		declared: []declared{purging, failing}, files: files, failFast: true,
		acts: "exec#backup fails", says: []string{"file#conf stable"},
	}, {
		name: "a plan is as unsure of the purge as of the directory",
		declared: []declared{{
			id: "file#conf", purges: true, isDue: true,
			says: model.Decision{Prediction: model.Prediction{MayChange: true}},
		}},
		files: files, isPlan: true, says: []string{"file#conf may_run"},
	}, {
		name:     "the purge spares the script of a declared command",
		declared: []declared{purging, {id: "exec#job", edit: uses(stray)}}, files: files,
		acts: "exec#job", says: []string{"file#conf stable"},
	}, {
		name:     "a departed file that the purge takes is not left behind",
		declared: []declared{purging}, files: files,
		departed: []departed{{
			id: "file#conf/stray", says: model.Decision{Prospects: model.Prospects{Keep: "it was changed"}},
		}},
		acts: "purge stray", omits: []string{"left", "record"},
	}})
}

// No other resource runs during an early purge. Its entries come back as copies, so a process that has a file open
// keeps the former file. An entry that was created again meanwhile is kept with a warning, and the backup has the former entry.
// The purge is tried only after the directory's new files are written, and if no other failure delays it.
// With a saved plan, the purge is not tried if the directory contains a file that is to be pruned.
// A pruned file outside a purged directory always waits for the check.
func TestAFailedCheckIsAskedAgainAfterThePurge(t *testing.T) {
	files := []string{stray}
	isCheck := model.About{Check: true}
	test := declared{id: "exec#test", about: isCheck, failsWhile: stray}
	service := func(output string) declared {
		return declared{id: "service#web", isDue: true, failsWhile: stray, effect: model.Effect{Output: output}}
	}
	check(t, []situation{{
		name:     "the stray file is why the test of the configuration fails",
		declared: []declared{purging, test}, files: files,
		acts: "exec#test fails; purge stray; exec#test",
		says: []string{"note: it failed until settle removed " + stray, "exec#test attempts: 2", "file#conf changed"},
	}, {
		name:     "the test fails without the file too, which comes back",
		declared: []declared{purging, {id: "exec#test", about: isCheck, fails: true}}, files: files,
		acts: "exec#test fails; purge stray; exec#test fails",
		says: []string{"so settle has put that back", "file " + stray + ": old", "waits for exec#test"},
	}, {
		name:     "something creates the file again meanwhile",
		declared: []declared{purging, {id: "exec#test", about: isCheck, fails: true, creates: stray}}, files: files,
		acts: "exec#test fails; purge stray; exec#test fails",
		says: []string{"warning: something has created " + stray + " again"}, omits: []string{"has put that back"},
	}, {
		name: "the validator of a file is a check",
		declared: []declared{
			purging, {id: "file#main", isDue: true, failsWhile: stray, effect: model.Effect{Exit: new(1)}},
		},
		files: files, acts: "file#main fails; purge stray; file#main",
	}, {
		name:     "a service whose output names the directory is a check",
		declared: []declared{purging, service("error in " + stray)}, files: files,
		acts: "service#web fails; purge stray; service#web",
	}, {
		name:     "a service that fails for another reason is not",
		declared: []declared{purging, service("address in use")}, files: files, acts: "service#web fails",
	}, {
		name: "another command may do harm when it runs twice",
		declared: []declared{
			purging, {id: "exec#migrate", failsWhile: stray, effect: model.Effect{Output: "error in " + stray}},
		},
		files: files, acts: "exec#migrate fails",
	}, {
		name:     "an ignored failure does not block the purge",
		declared: []declared{purging, {id: "exec#test", about: isCheck, failsWhile: stray, edit: ignoreFailure}},
		files:    files, acts: "exec#test fails; purge stray",
	}, {
		name:     "the purge also waits for another failure",
		declared: []declared{purging, failing, test}, files: files, acts: "exec#backup fails; exec#test fails",
	}, {
		name:     "a new file of the directory is not written yet",
		declared: []declared{purging, test, {id: "file#conf/new", isDue: true}}, files: files,
		acts: "exec#test fails; file#conf/new",
	}, {
		name:     "the new file of the directory is written",
		declared: []declared{purging, {id: "file#conf/new", isDue: true}, test}, files: files,
		acts: "file#conf/new; exec#test fails; purge stray; exec#test",
	}, {
		name:     "the stray file has a second name, which its copy would lack",
		declared: []declared{purging, test}, files: files, hardLink: "/srv/second", acts: "exec#test fails",
	}, {
		name:     "the directory has not had its turn",
		declared: []declared{test, purging}, files: files, acts: "exec#test fails",
	}, {
		name:     "the purge was undone",
		declared: []declared{purging, test}, files: files, supervisor: answers{undone: "file#conf (purge)"},
		acts: "exec#test fails",
	}, {
		name:     "a departed file of the directory has a secret, and gets no backup",
		declared: []declared{purging, test}, files: files,
		departed: []departed{
			{id: "file#conf/stray", says: model.Decision{Prospects: model.Prospects{LacksBackup: true}}},
		},
		acts: "exec#test fails",
	}, {
		name:     "a run without a state has no backup to put back",
		declared: []declared{purging, test}, files: files, hasNoState: true, acts: "exec#test fails",
	}, {
		name:     "fail_fast ends the run before the turn of the purge, which has acted",
		declared: []declared{purging, test, failing}, files: files, failFast: true,
		acts: "exec#test fails; purge stray; exec#test; exec#backup fails", says: []string{"file#conf changed"},
	}})
}
