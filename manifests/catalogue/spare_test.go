//go:build linux

package catalogue_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// spareHost prepares each row of TestHandOver. Only a disposable machine has systemd, so a script stands in for systemctl:
// a unit runs while its directory in run exists, and the file job has the job of the main unit. Without systemd's cgroups,
// each port counts as the port of its unit.
const spareHost = `PATH=$PWD/bin:/usr/bin:/bin; export SETTLE_RUN_ID='outer/1 this/0.2'
main=run/app-shop spare=run/app-shop.spare base=opt/settle-app/shop
mkdir -p bin etc/settle-app usr/local/lib $base $main $main.answered; touch calls
ln -s "$PWD/v1" $base/version; ln -s "$PWD/v2" $base/next
ln -s /bin/true usr/local/lib/settle-check-app; ln -s /bin/true bin/journalctl
cat >bin/systemctl <<'END'
#!/bin/sh
for unit; do :; done; unit=run/${unit%.service}
case $1 in
show) [ -e $unit ] && echo 1 || echo 0 ;;
list-jobs) [ ! -e job ] || echo "1 app-shop.service $(cat job) running" ;;
restart) echo "start $(basename "$(readlink opt/settle-app/shop/spare)") ${2#*=}" >>calls; rm -rf $unit; [ -e crashes ] || mkdir $unit ;;
stop) echo stop >>calls; rm -rf $unit ;;
esac
END
chmod +x bin/systemctl
`

const (
	restarting = "echo restart >job; "
	serving    = "mkdir -p $spare/serving-1-2; "
	mainIsDown = "rmdir $main; "
	startsV1   = "start v1 ignore-dependencies"
	triesV2    = "start v2 replace"
)

var handOvers = []struct {
	verb, name, before string
	want               string // what happens to the spare; "serves" if it has the requests afterwards
	says               string
}{
	{verb: "hand-over", name: "a restart", before: restarting, want: startsV1 + ", serves"},
	{verb: "hand-over", name: "after its trial", before: restarting + "mkdir $spare; cp -P $base/version $base/spare", want: "serves"},
	{verb: "hand-over", name: "after another trial", before: restarting + "mkdir $spare; cp -P $base/next $base/spare", want: startsV1 + ", serves"},
	{verb: "hand-over", name: "the spare serves", before: restarting + serving, want: "serves"},
	{verb: "hand-over", name: "the spare crashes", before: restarting + "touch crashes", want: startsV1 + ", stop", says: "without a spare"},
	{verb: "hand-over", name: "a stop", before: serving + "echo stop >job", want: "stop"},
	{verb: "hand-over", name: "a crash", before: mainIsDown},
	{verb: "hand-back", name: "the main unit answers", before: serving, want: "stop"},
	{verb: "hand-back", name: "the main unit has ended", before: serving + mainIsDown, want: "serves", says: "keeps the requests"},
	{verb: "hand-back", name: "a plain start", before: "mkdir $spare"},
	{verb: "try", name: "a good version", want: triesV2},
	{verb: "try", name: "a crash", before: "touch crashes", want: triesV2 + ", stop, fails", says: "the program has ended"},
	{verb: "try", name: "broken before the run", before: mainIsDown + "touch $main.answered/run-earlier", says: "not tried"},
	{verb: "try", name: "broken by the run", before: mainIsDown + "touch $main.answered/run-this", want: triesV2},
	{verb: "try", name: "the spare serves", before: serving + "touch $main.answered/run-this", want: "serves", says: "not tried"},
}

func TestHandOver(t *testing.T) {
	tier.SkipIfShort(t)
	if _, err := os.Stat("/usr/bin/python3"); err != nil {
		t.Skip("needs /usr/bin/python3, as the role does")
	}
	here, err := filepath.Abs(".")
	if err != nil {
		t.Fatal(err)
	}
	const call = `
python3 -BIS "$0/testdata/handover.py" "$0/roles/app/spare.py" "$1" >&2 || echo fails >>calls
cat calls; [ ! -e $spare/serving-* ] || echo serves`
	for _, tt := range handOvers {
		t.Run(tt.verb+"/"+tt.name, func(t *testing.T) {
			t.Parallel()
			var said strings.Builder
			cmd := exec.CommandContext(t.Context(), "sh", "-ec", spareHost+tt.before+call, here, tt.verb)
			cmd.Dir, cmd.Stderr = t.TempDir(), &said
			out, err := cmd.Output()
			got := strings.ReplaceAll(strings.TrimSpace(string(out)), "\n", ", ")
			if err != nil || got != tt.want || !strings.Contains(said.String(), tt.says) {
				t.Errorf("got %q (%v), want %q and the message %q:\n%s", got, err, tt.want, tt.says, &said)
			}
		})
	}
}
