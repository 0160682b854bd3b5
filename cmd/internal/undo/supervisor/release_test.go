package supervisor_test

import "testing"

func TestAnEditOfANeighbourRetriesARelease(t *testing.T) {
	const (
		files   = "site web=file#conf,file#motd "
		badFile = files + "conf=good motd=a | " + files + "conf=bad motd=a | "
		command = "live web=exec#app,exec#api,file#motd "
		badApp  = command + "app=v1 api=v1 motd=a | " + command + "app=bad api=v1 motd=a | "
	)
	tellStories(t, []story{
		{"another file of the same reload", badFile + files + "conf=bad motd=b", "conf=good motd=a" + undone},
		{"only once", badFile + files + "conf=bad motd=b | " + files + "conf=bad motd=b", "conf=good motd=a; held file#conf, file#motd"},
		{"not an unrelated file", badFile + files + "conf=bad motd=a extra=a", "conf=good extra=a motd=a; held file#conf"},
		{
			"not after settle undo", files + "conf=good1 motd=a | " + files + "conf=good2 motd=a | undo | " + files + "conf=good2 motd=b",
			"conf=good1 motd=b; held file#conf",
		},
		{"a setting of a command's reload", badApp + command + "app=bad api=v1 motd=b", "api=v1 app=v1 motd=a" + undone},
		{"not another command of that reload", badApp + command + "app=bad api=v2 motd=a", "api=v1,v2 app=v1 motd=a; held exec#app"},
		{
			"not a setting after settle undo", command + "app=v1 api=v1 motd=a | " + command + "app=v2 api=v1 motd=a | undo | " + command + "app=v2 api=v1 motd=b",
			"api=v1 app=v1 motd=b; held exec#app",
		},
	})
}

func TestACommitRetriesAReleaseWithoutInputs(t *testing.T) {
	const (
		bad   = "sh commit src | live app=v1 | live app=bad | "
		built = "sh commit src | live build app=v1 | live build app=bad | "
		held  = "app=v1; held exec#app"
	)
	tellStories(t, []story{
		{"the same commit", bad + "live app=bad", held},
		{"a new commit", bad + "sh commit README | live app=bad", "app=v1" + undone},
		{"only once", bad + "sh commit README | live app=bad | live app=bad", held},
		{"not after settle undo", "sh commit src | app=v1 | app=v2 | undo | sh commit README | app=v2", held},
		{
			"not a remembered release of settle undo", "sh commit src | app=v1 | app=v2 | undo | app=v3 --again | sh commit README | app=v2",
			"app=v1,v3; held exec#app",
		},
		{"not if a dependency has inputs", built + "sh commit README | live build app=bad", held},
		{"a commit of those inputs", built + "sh commit src | live build app=bad", "app=v1" + undone},
	})
}

func TestATrackedScriptBelongsToItsRelease(t *testing.T) {
	const (
		pipeline = "live build script app=bad"
		bad      = "sh commit src; commit deploy.sh | live build script app=v1 | " + pipeline + " | "
	)
	tellStories(t, []story{
		{"an edit", bad + "sh commit deploy.sh | " + pipeline, "app=v1" + undone},
		{"an execute bit", bad + "sh chmod +x deploy.sh | " + pipeline, "app=v1" + undone},
		{"an execute bit of an input", bad + "sh chmod +x src | " + pipeline, "app=v1" + undone},
		{"another script", bad + "sh commit other.sh | " + pipeline, "app=v1; held exec#app"},
	})
}

// fetchedType writes a script type that copies the file `tip` to `conf`, as git fetches the tip of a branch.
const fetchedType = `sh mkdir -p types/fetched; cd types/fetched
printf '%s\n' 'program: fetch.sh' 'undo: true' 'vars: {dir: {type: string, compare: false}, version: {type: string}}' >type.yaml
cat >fetch.sh <<'END'
cd "$SETTLE_PROP_dir"
wanted=${SETTLE_PROP_version:-$(cat tip)}
case $1 in
get)
  printf '%s\n' ensure=present "version=$(cat conf)" "@former=version=$(cat conf)" "@chosen=$wanted"
  [ "$wanted" = "$(cat conf)" ] || echo "@drift=version $wanted" ;;
set) echo "$wanted" >conf ;;
esac
END
cd ../..; echo good1 >conf | `

func TestAnotherVersionIsAnotherRelease(t *testing.T) {
	const (
		bad    = fetchedType + "sh echo bad >tip | site fetch | "
		faulty = fetchedType + "sh echo good2 >tip | site fetch | undo | "
		held   = "conf=good1; held fetched#conf"
	)
	tellStories(t, []story{
		{"the same version", bad + "site fetch", held},
		{"another version", bad + "sh echo good3 >tip | site fetch", "conf=good3"},
		{"the live version needs no change", bad + "sh echo good1 >tip | site fetch", "conf=good1"},
		{"after settle undo", faulty + "sh echo good3 >tip | site fetch", held},
		{"after settle undo, with --again", faulty + "sh echo good3 >tip | site fetch --again", "conf=good3"},
	})
}

func TestAgainRetriesOnlyTheFixedReleases(t *testing.T) {
	const (
		oneHold  = "app=v1 api=v1 | app=v2 api=v2 | undo | "
		twoHolds = "app=v1 api=v1 | app=v2 api=v1 | app=v2 api=v2 | undo | undo | "
		mixed    = "app=v1 motd=a | app=v2 motd=a | app=v2 motd=b | undo | undo | "
		checked  = "live app=v1 api=v1 | live app=v1 api=v2 | undo | live app=bad api=v1 | "
		onlyFix  = "api=v1 app=v1,v3; held exec#api"
		both     = "api=v1,v2 app=v1,v3"
	)
	tellStories(t, []story{
		{"without a fix, all are retried", oneHold + "app=v2 api=v2 --again", "api=v1,v2 app=v1,v2"},
		{"a fix in the same hold", oneHold + "app=v3 api=v2 --again", onlyFix},
		{"a fix in another hold", twoHolds + "app=v3 api=v2 --again", onlyFix},
		{"the other release stays held", oneHold + "app=v3 api=v2 --again | app=v3 api=v2", onlyFix},
		{"a second --again", oneHold + "app=v3 api=v2 --again | app=v3 api=v2 --again", both},
		{"a higher again", oneHold + "app=v3 api=v2 again=1", onlyFix},
		{"a higher again with two holds", twoHolds + "app=v3 api=v2 again=1", onlyFix},
		{"the next run with that again", oneHold + "app=v3 api=v2 again=1 | app=v3 api=v2 again=1", onlyFix},
		{"a still higher again", oneHold + "app=v3 api=v2 again=1 | app=v3 api=v2 again=2", both},
		{"--only names the unchanged release", oneHold + "app=v3 api=v2 --again --only=exec#api", "api=v1,v2 app=v1"},
		{"the fix of a file leaves a command held", mixed + "app=v2 motd=c --again", "app=v1 motd=c; held exec#app"},
		{"the fix of a command leaves a file held", mixed + "app=v3 motd=b --again", "app=v1,v3 motd=a; held file#motd"},
		{"two commands without inputs", twoHolds + "app=v2 api=v2 --again", "api=v1 app=v1; held exec#api, exec#app"},
		{"one of them by name", twoHolds + "app=v2 api=v2 --again --only=exec#api", "api=v1,v2 app=v1"},
		{"two files", "conf=a motd=a | conf=b motd=a | conf=b motd=b | undo | undo | conf=b motd=b --again", "conf=b motd=b"},
		{"the fix after a failed check", checked + "live app=v3 api=v2 --again", onlyFix},
		{"the fix after a failed check, with a higher again", checked + "live app=v3 api=v2 again=1", onlyFix},
	})
}

func TestUndoKeepsTheReleaseBeforeARejectedRun(t *testing.T) {
	const (
		good    = "site conf=good1 | site conf=good2 | "
		refused = "conf=good2; refused without --run"
	)
	tellStories(t, []story{
		{"the last run was rolled back", good + "site conf=bad | undo", refused},
		{"the last run was held", good + "site conf=bad | site conf=bad | undo", refused},
		{"the held run has a change of its own", good + "site conf=bad | site conf=bad motd=a | undo", "conf=good2"},
		{"a filtered run has followed", good + "site conf=bad | site conf=bad idle --only=exec#idle | undo", refused},
		{"a later run has succeeded", good + "site conf=bad | site conf=good2 | undo", "conf=good1"},
		{"two undos in a row", good + "site conf=good3 | undo | undo", "conf=good1"},
	})
}

func TestAPartOfTheManifestAndAnUnverifiedRun(t *testing.T) {
	const (
		owing = "covered conf=good motd=a reload | covered conf=bad motd=a fail blocked | "
		app   = "serves web=exec#app "
	)
	tellStories(t, []story{
		{
			"--only leaves an unrelated open record to the next apply", owing + "covered conf=bad motd=b reload --only=file#motd | covered conf=bad motd=b reload",
			"conf=good motd=b" + undone,
		},
		{"a task runs the reload of its deployment", app + "app=v1 | " + app + "app=v2 --task=exec#app", "app=v1,v2"},
		{"a task may name that reload too", app + "app=v1 | " + app + "app=v2 --task=exec#app,exec#web", "app=v1,v2"},
		{
			"a task without a change of its own passes", app + "app=v1 | " + app + "app=v2 --task=exec#app | " + app + "app=v2 --task=exec#app",
			"app=v1,v2",
		},
	})
}

func TestAFileWithoutABackup(t *testing.T) {
	const (
		first   = "sh printf good-old >conf; printf good-old >extra | "
		find    = " | sh grep -rl good-old state || echo none"
		widened = first + "covered same private=bad hidden=bad"
	)
	tellStories(t, []story{
		{"the automatic rollback restores it", first + "site private=bad", "conf=good-old extra=good-old" + undone},
		{"a widened rollback restores it", widened, "conf=good-old extra=good-old" + undone + "; the rest for check:same"},
		{"no copy stays after a good run", first + "site private=good" + find, "none"},
		{"no copy stays after a rollback", first + "site private=bad" + find, "none"},
		{"no copy stays after a widened rollback", widened + find, "none"},
		{"no copy stays after a partial rollback", first + "covered private=bad hidden=bad" + find, "none"},
		{"a later undo cannot restore it", first + "site private=good | undo", "conf=good extra=good-old; undo fails"},
		{"a later undo removes a new file", "private=good motd=a | undo", ""},
		{"a later undo restores a file without the key", first + "site conf=good | undo", "conf=good-old extra=good-old"},
	})
}
