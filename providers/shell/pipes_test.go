package shell

import "testing"

// The programs that these texts call are in testdata/bin.

func TestAPipeFailsIfAnyOfItsCommandsFails(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), stops, []example{
		{"failing-tests | grep -E 'ok|FAIL'", "ok a FAIL b exit 1"},
		{"fail | grep tag | head -1 >f", "exit 1"},
		{"fail | gzip >f; echo on", "exit 7"},
		{"seq 300000 | fail | cat; echo on", "exit 7"},
		{"seq 300000 | fail; echo on", "exit 7"},
		{"failing-tests | tee f\necho on", "ok a FAIL b exit 1"},
		{"fail | wc -l; echo on", "0 exit 7"},
		{"failing-tests | grep -v x; echo on", "ok a FAIL b exit 1"},
		{"nosuch | head -1; echo on", "exit 127"},
		{"sh -c 'kill -9 $$' | head -1; echo on", "exit 137"},
		{"fail |& cat; echo on", "exit 7"},
		{"fail | cmp - /dev/null; echo on", "exit 7"},
		{"fail | sed 1q; echo on", "exit 7"},
		{"yes | head -1; fail | head -1; echo on", "y exit 7"},
		{"v=$(grep zzz list | head -1); echo on", "exit 1"},
		{`v=$(grep zzz list | head -1 || true); echo "on$v"`, "on"},
		{"time fail | cat; echo on", "exit 7"},
		{"fail | # why\n  cat \\\n  >f # c\necho on", "exit 7"},
	})
}

func TestAWriterThatSIGPIPEHasEndedHasNotFailed(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), stops, []example{
		{"yes | head -1", "y"},
		{"yes | first-line", "y"},
		{"seq 300000 | first-line", "1"},
		{"tr -dc a </dev/urandom | head -c 4", "aaaa"},
		{"cat /dev/urandom | tr -dc a | fold -w 3 | head -n 1", "aaa"},
		{"tr -dc a </dev/urandom | dd bs=1 count=2 2>/dev/null", "aa"},
		{`echo "$(seq 100000)" | true; echo on`, "on"},
		{"while :; do echo y; done | head -1", "y"},
		{"{ yes | cat; } | head -1", "y"},
		{"f() { seq 300000; echo late; }; f | head -1", "1"},
		{"seq 300000 | awk '{print; exit}'", "1"},
		{"seq 300000 | while read -r n; do echo $n; break; done", "1"},
		{"epipe | head -1; echo on", "1 exit 1"},
		{"{ epipe || true; } | head -1", "1"},
		{"if epipe | grep -q 7; then echo yes; else echo no; fi", "yes"},
	})
}

func TestAConditionSeesAFailedWriter(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), stops, []example{
		{"if fail | gzip >f; then echo yes; else echo no; fi", "no"},
		{"if yes | head -1 >f; then echo yes; else echo no; fi", "yes"},
		{"if fail | head -1; then echo yes; else echo no; fi", "no"},
		{"if ! fail | cat; then echo failed; fi", "failed"},
		{`fail | cat || echo "fallback $?"`, "fallback 7"},
		{"failing-tests | grep ok && echo deploy", "ok a exit 1"},
		{"failing-tests | grep ok || exit 5; echo on", "ok a exit 5"},
		{"n=0; until [ $n = 2 ] || fail | cat; do n=$((n+1)); done; echo $n", "2"},
		{"f() { fail | cat; }; if f; then echo yes; else echo no; fi", "no"},
		{"if failing-tests | grep -v x >f; then echo yes; else echo no; fi", "no"},
	})
}

func TestQuestionsCountsAndCrontabAreExempt(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), stops, []example{
		{"if inactive | grep inactive >f; then echo yes; else echo no; fi", "yes"},
		{"if true && inactive | grep inactive >f; then echo yes; fi", "yes"},
		{"! inactive | grep inactive || echo found", "inactive found"},
		{"f() { inactive | grep -q inactive; }; f && echo yes", "yes"},
		{"inactive | grep inactive >/dev/null && echo yes", "yes"},
		{"seq 300000 | grep -q 7; seq 1 | cat", "1"},
		{"fail | grep -q x; echo on", "exit 1"},
		{"n=$(cat list | grep zzz | wc -l); echo $n", "0"},
		{`n=$(grep zzz list | wc -l | tr -d " "); echo $n`, "0"},
		{"fail | grep x | wc -l; echo on", "0 exit 7"},
		{"grep x missing | wc -l; echo on", "0 exit 2"},
		{"(crontab -l; echo job) | crontab -", "job"},
		{"(crontab -l | grep -v job; echo job) | crontab -; seq 1 | cat", "job 1"},
		{"crontab -l | sed s/a/b/; echo on", "on"},
		{"{ fail; crontab -l; } | tee f; echo on", "exit 7"},
		{"pgrep -x nosuch | wc -l; echo on", "0 on"},
		{"fail | crontab - >f; echo on", "exit 7"},
		{"if (inactive | grep inactive); then echo yes; fi", "inactive yes"},
		{"inactive | grep -qm1 inactive; echo on", "on"},
		{"failing-tests | grep -equeue -eok; echo on", "ok a exit 1"},
		{"failing-tests | grep ok 2>/dev/null; echo on", "ok a exit 1"},
		{"list() { crontab -l; echo job; }; list | crontab -", "job"},
		{"{ echo MAILTO=a; crontab -l; echo job; } | crontab -", "MAILTO=a job"},
	})
}

func TestAPipeIsCheckedInEveryPlace(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), stops, []example{
		{"v=$(fail | head -1); echo on", "exit 7"},
		{`v=$(yes | head -1); echo "$v$(yes n | head -1)"`, "yn"},
		{"v=\"`fail | head -1`\"; echo on", "exit 7"},
		{"v=`echo \\`yes | head -1\\` | cat`; echo $v", "y"},
		{"f() { fail | head -1; echo on; }; f", "exit 7"},
		{"f() { seq 3 | head -1; }; export -f f; bash -ec f", "1"},
		{"for n in 1 2; do fail | head -1; echo on; done", "exit 7"},
		{"case a in a) fail | head -1;; esac; echo on", "exit 7"},
		{"seq 2 | while read -r n; do fail; echo on; done", "exit 7"},
		{"{ fail; echo on; } | tee f", "exit 7"},
		{"{ fail | head -1; } & wait $!; echo on", "exit 7"},
		{"fail | head -1 & wait $!; echo on", "exit 7"},
		{"fail | cat & wait $!; echo skills", "exit 7"},
		{"true | sh -c 'echo $$ >f' & p=$!; wait; kill -0 $$; [ $p = $(cat f) ] && echo same", "same"},
		{"cat <<E | sort | head -1\nb\na\nE", "a"},
		{"fail <<E | head -1\nb\nE\necho on", "exit 7"},
		{"v=$(cat <<E | tr a b\na\nE\n); echo $v", "b"},
		{"v=$(fail <<E | head -1\na\nE\n); echo on", "exit 7"},
		{"v=$(cat <<E\na\nE\necho a | tr a b\n); echo $v", "a b"},
		{"v=$(echo a | cat - /dev/fd/3 3<<E\nb\nE\n); echo $v", "a b"},
		{"cat <<E\n$(yes | head -1) a | b\nE", "y a | b"},
		{"tail -f /dev/null & jobs -p | xargs kill; wait; echo on", "on"},
		{"f() { cat <<E | tr a b\na\nE\n}; export -f f; bash -ec f", "b"},
		{">f fail | cat; echo on", "exit 7"},
		{"v=$(time fail | cat); echo on", "exit 7"},
		{"! fail | cat || exit 3; echo on", "on"},
	})
}

func TestTheOptionsAndVariablesOfATextKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), stops, []example{
		{"fail | head -1; echo $?", "7"},
		{"yes | head -1; echo $?", "y 0"},
		{"fail; echo $? | cat", "7"},
		{"fail | cat; echo ${PIPESTATUS[*]}", "7 0"},
		{"true | cat; echo ${PIPESTATUS[0]}; fail | cat; echo on", "0 exit 7"},
		{"set +e; fail | head -1; echo $?", "7"},
		{"fail | cat; echo $? ${PIPESTATUS[*]}", "7 7 0"},
		{"true | fail; echo $? ${PIPESTATUS[*]}", "7 0 7"},
		{"true | cat; echo ${PIPESTATUS[*]}", "0 0"},
		{"yes | grep -q y; echo $?; true | cat; echo ${PIPESTATUS[0]}", "0 0"},
		{"fail | cat || exit ${PIPESTATUS[0]}; echo on", "exit 7"},
		{"if fail | gzip >f; then echo yes; else echo ${PIPESTATUS[0]}; fi", "7"},
		{"v=$(fail | cat); f() { echo ${PIPESTATUS[0]}; }; echo on", "exit 7"},
		{"f() { echo ${PIPESTATUS[0]}; }; fail | cat; f", "7"},
		{"test -f missing && set +o pipefail; fail | cat; echo on", "exit 7"},
		{"set +o pipefail; fail | cat; echo on", "on"},
		{"(set +o pipefail; fail | cat); failing-tests | cat; echo on", "ok a FAIL b exit 1"},
		{"set -euo pipefail; inactive | grep -q inactive; echo on", "exit 3"},
		{`set -ux; IFS=; v=$(yes | head -1); echo "$v"`, "y"},
		{"set -E; trap 'echo trap $?' ERR; yes | head -1; fail | cat", "y trap 7 exit 7"},
		{"a=$LINENO; seq 1 | cat\nseq 1 |\ncat\necho $((LINENO - a))", "1 1 3"},
		{"#!/bin/sh\nyes | head -1 >f; fail | head -1; echo on", "exit 7"},
		{"#!/bin/sh\necho {a,b} | cat | cat", "{a,b}"},
		{`echo "a\nb" | wc -l`, "2"},
		{`echo "\ta"; v='a\nb'; echo "$v" | wc -l`, "a 1"},
		{`fail | cat; echo "$(yes | head -1)" ${PIPESTATUS[*]}`, "y 7 0"},
		{"fail | cat; true | grep -q a || echo ${PIPESTATUS[*]}", "exit 7"},
		{"if false; then set -o pipefail; fi; fail | cat; echo on", "exit 7"},
		{"#!/bin/sh\nv='a\\nb'; echo \"$v\" | wc -l; v=$(fail; echo late); echo on", "2 exit 7"},
		{"#!/bin/bash\necho 'a\\nb' | wc -l", "1"},
		{`echo -E "a\nb" $'\\n'; echo -n 'c\td'`, `a\nb \n c d`},
	})
}
