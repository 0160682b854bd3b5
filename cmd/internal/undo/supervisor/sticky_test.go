package supervisor_test

import "testing"

// No check detects that the second release of these histories is faulty. Applying a further release without --again
// shows whether the hold has ended.
const (
	released = "site conf=good1 motd=a | site conf=good2 motd=b | undo | "
	further  = " | site conf=good4 motd=c"
	repeated = " | site conf=good2 motd=b"
	deployed = "site conf=good deploy=v1 | site conf=good deploy=v2 | undo | "
	pruned   = "site conf=good extra=a | site conf=good | undo | "
	mistyped = released + "conf=typo motd=a picky=false --again"

	stillHeld = "conf=good1 motd=a; held file#conf, file#motd"
)

func TestWhatEndsAStickyHold(t *testing.T) {
	tellStories(t, []story{
		{"--again", released + "site conf=good3 motd=b --again" + further, "conf=good4 motd=c"},
		{"a higher again", released + "site conf=good3 motd=b again=1" + further, "conf=good4 motd=c"},
		{"a revert of all held resources", released + "site conf=good1 motd=a" + further, "conf=good4 motd=c"},
		{"a deletion of all held resources", released + "extra=a" + further, "conf=good4 motd=c"},
		{"--again for a command", deployed + "site conf=good deploy=v3 --again | site conf=good deploy=v4", "conf=good copy=v4"},
		{
			"--again, although a held command fails with ignore_failure",
			deployed + "site conf=good failing=true --again | site conf=good deploy=v4", "conf=good copy=v4",
		},
		{"--again, although an unrelated command fails", released + "conf=good3 motd=b fail --again" + further, "conf=good4 motd=c"},
		{"--again, although a dependent fails with ignore_failure", released + "conf=typo motd=a picky=true --again" + further, "conf=good4 motd=c"},
		{"a reload that succeeds in the next apply", mistyped + " | conf=typo motd=a reload" + further, "conf=good4 motd=c"},
		{
			"a higher again that a run for another resource has not used",
			released + "site conf=good2 motd=b extra=a again=1 --only=file#extra | site conf=good2 motd=b extra=a again=1", "conf=good2 extra=a motd=b",
		},
		{"declaring a removed resource again", pruned + "site conf=good extra=a | site conf=good", "conf=good"},
		{
			"--again with --only, for the selected resource alone", released + "site conf=good2 motd=b --again --only=file#motd" + repeated,
			"conf=good1 motd=b; held file#conf",
		},
	})
}

func TestWhatKeepsAStickyHold(t *testing.T) {
	tellStories(t, []story{
		{"an edit of another held resource", released + "site conf=good2 motd=c", stillHeld},
		{"a revert of one held resource", released + "site conf=good2 motd=a", stillHeld},
		{"a new connected resource", released + "site conf=good2 motd=b copy=a", stillHeld},
		{"the fix without --again", released + "site conf=good3 motd=b", stillHeld},
		{"a plan with --again", released + "site conf=good3 motd=b --again --plan" + repeated, stillHeld},
		{"a fix that is rolled back", released + "site conf=bad motd=b --again" + repeated, stillHeld},
		{"an again that has had its retry", released + "site conf=bad motd=b again=1 | site conf=good2 motd=b again=1", stillHeld},
		{
			"an again that was raised before the undo", "site conf=good1 | site conf=good2 again=1 | undo | site conf=good2 again=1",
			"conf=good1; held file#conf",
		},
		{"a revert, if the same release is applied again", released + "site conf=good1 motd=a" + repeated, stillHeld},
		{"a fix whose reload fails", mistyped + " | conf=good2 motd=b", "conf=typo motd=a; held file#conf, file#motd"},
		{
			"a reload that fails again in the next apply", mistyped + " | conf=typo motd=a picky=false | conf=good2 motd=b",
			"conf=typo motd=a; held file#conf, file#motd",
		},
		{
			"an apply that leaves the failed reload out", mistyped + " | conf=typo motd=a picky=false --only=file#motd | conf=good2 motd=b",
			"conf=typo motd=a; held file#conf, file#motd",
		},
		{
			"a higher again, if an indirect dependent fails", released + "conf=good3 motd=a reload smoke again=1 | conf=good2 motd=b again=1",
			"conf=good3 motd=a; held file#conf, file#motd",
		},
		{"a fix that fails", deployed + "site conf=good failing=false --again | site conf=good deploy=v2", "conf=good; held exec#deploy"},
		{
			"a higher again with --again and --only",
			released + "site conf=good3 motd=b again=1 --again --only=file#motd | site conf=good2 motd=c again=1",
			"conf=good1 motd=b; held file#conf, file#motd",
		},
		{
			"a higher again with --only, if a removal is held", pruned + "site conf=good again=1 --only=file#conf | site conf=good again=1",
			"conf=good extra=a; held file#extra",
		},
	})
}
