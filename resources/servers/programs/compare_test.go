//go:build unix

package programs_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestCompare(t *testing.T) {
	long := strings.Repeat("x", 70)
	runRows(t, checkAll, []row{
		{
			name:     "a new object lists its values",
			declared: "color: red, items: [], backup: true", get: "absent @drift=v2",
			want: "Action: create | Causes.To: red | Causes.To: v2 | Traces: created a",
			not:  "Traces: found | : items | : backup",
		},
		{
			name:     "a short value differs",
			declared: "color: red", get: "present color=blue",
			want: "Action: change | blue → red | Traces: found a", not: "Diff: | Reversal",
		},
		{
			name:     "long values go into the diff",
			declared: "items: [both, " + long + "]", get: "present items=both items=old",
			want: "-items: old | +items: " + long, not: "items: both",
		},
		{
			name:     "@differs without a value",
			declared: "color: red", get: "present @differs=color",
			want: "Action: change", not: "Causes.To",
		},
		{
			name: "a drift with a diff",
			get:  "present @drift=outdated @diff=+nginx",
			want: "Reason: outdated | Diff: +nginx | Shared.Steps: +nginx of thing#a",
		},
		{name: "a diff without a change", get: "present @diff=+nginx", want: "Read: get", not: "nginx"},
		{
			name:     "a removal shows no values",
			declared: "ensure: absent", get: "present color=blue",
			want: "Action: remove | Reason: present → absent", not: "blue",
		},
		{
			name: "an unfinished change is repeated",
			get:  "present", ask: model.Ask{Last: model.LastRun{Unfinished: "run"}},
			want: "Action: change | its last change did not finish",
		},
		{
			name: "guards are skipped", ask: model.Ask{CheckMode: model.CheckMode{SkipGuards: true}},
			want: "Unread: get | calls: []",
		},
		{name: "the script refuses", get: "say @refuse=locked", want: "error: locked"},
		{
			name: "@unknown in a plan",
			get:  "present @unknown=later", ask: plan, want: "MayChange: true | Reason: later",
		},
		{name: "@unknown in an apply", get: "present @unknown=later", want: "as declared"},
		{
			name:     "a plan shows the values of an object that waits",
			declared: "color: red", get: "say @waits=/srv", ask: plan,
			want: "error: /srv is missing | Causes.To: red",
		},
		{
			name:     "a plan shows the values if get fails",
			declared: "color: red", get: "exit 1", ask: plan,
			want: "error: get: exit 1 | Causes.To: red",
		},
		{
			name:     "a plan names a missing executable",
			typeKeys: "needs: {programs: [sh, no-such-tool, ./local]}", get: "absent", ask: plan,
			want: "Lacks.Name: no-such-tool", not: "Name: sh | ./local",
		},
		{
			name:     "two resources contradict each other",
			declared: "color: red", others: "b: {color: blue}", get: "absent @object=x",
			want: `error: thing#a declares "x" too, with another color`,
		},
		{
			name:     "two resources agree",
			declared: "color: red", others: "b: {color: red}", get: "absent @object=x",
			want: "Traces: created b",
		},
		{name: "a new alert", get: "present @alert=full", want: "Alerts: full | LastState: @alerted"},
		{
			name: "a repeated alert",
			get:  "present @alert=full", ask: model.Ask{Last: model.LastRun{State: "color @alerted"}},
			want: "Notes: full | LastState: color @alerted", not: "Alerts:",
		},
		{
			name: "an alert ends", get: "present", ask: model.Ask{Last: model.LastRun{State: "@alerted"}},
			want: "LastState: @calm",
		},
		{name: "a metric", get: "present @metric=age=1.5", want: "Gauges: map[age:1.5]"},
		{name: "too many notes", get: "present; seq -f @note=%g 101", want: "Notes: 100", not: "Notes: 101"},
	})
}

func TestSecretsAreNeitherShownNorRecorded(t *testing.T) {
	runRows(t, checkAll, []row{
		{
			name:     "a secret property",
			declared: "password: new-word", get: "present password=old-word",
			want: "Action: change", not: "-word",
		},
		{
			name:     "a secret within another property",
			declared: "color: x-hunter22", get: "present color=old-word",
			want: "LastState: color", not: "hunter22 | old-word",
		},
		{
			name:     "a property had a secret in the previous run",
			declared: "color: red", get: "present color=old-word", ask: model.Ask{Last: model.LastRun{State: "color"}},
			want: "Action: change", not: "old-word",
		},
		{
			name: "a removed line may have a previous secret",
			get:  "present @drift=edited @diff=-old-word",
			want: "Diff: -", not: "old-word",
		},
		{
			name:     "a sensitive resource",
			declared: "sensitive: true, color: new-word, backup: true",
			get:      "present color=old-word @note=a-word @metric=age=1",
			want:     `"properties":{"backup":true}`, not: "-word | age:1",
		},
		{
			name:     "the diff of a sensitive resource",
			declared: "sensitive: true", get: "present @drift=edited @diff=+new-word",
			want: "Action: change", not: "new-word",
		},
		{
			name:     "only the credentials of a URL differ",
			declared: "color: 'https://u:hunter22@h/'", get: "present color=https://u:old-word@h/",
			want: "Action: change", not: "hunter22 | old-word | →",
		},
	})
}

func TestScriptEnvironment(t *testing.T) {
	runRows(t, checkAll, []row{
		{
			name:     "lists and maps as lines",
			typeKeys: "maps: lines", declared: "items: [a, b], labels: {k: v}, shiny: yes",
			get:  "present; echo @refuse=$SETTLE_PROP_items $SETTLE_PROP_labels $SETTLE_PROP_shiny",
			want: "error: a b k=v true",
		},
		{
			name: "a recheck", ask: model.Ask{Purpose: model.ForRecheck},
			get:  "present @note=$SETTLE_SECOND_LOOK,$SETTLE_HELD,end",
			want: "Notes: 1,,end",
		},
		{
			name: "a read outside a Check", ask: model.Ask{Purpose: model.ForReading},
			get:  "present @note=$SETTLE_SECOND_LOOK,$SETTLE_HELD,end",
			want: "Notes: 1,,end",
		},
		{
			name: "a hold", ask: model.Ask{Purpose: model.ForHold},
			get:  "present @note=$SETTLE_SECOND_LOOK,$SETTLE_HELD,end",
			want: "Notes: ,1,end",
		},
		{
			name: "a probe", ask: model.Ask{Purpose: model.ForProbe},
			get:  "present @note=$SETTLE_SECOND_LOOK,$SETTLE_HELD,end",
			want: "Notes: ,,end",
		},
		{
			name:    "only some variables are inherited",
			environ: []string{"HOME=/h", "SSH_AUTH_SOCK=agent", "SSH_CONNECTION=peer", "TOKEN=x", "PATH=.:/bin"},
			get:     "present @note=$HOME,$SSH_AUTH_SOCK,$SSH_CONNECTION,$TOKEN,$PATH",
			want:    "Notes: /h,agent,peer,,/bin:",
		},
		{
			name:     "run_as names the current user",
			typeKeys: fmt.Sprintf("run_as: '%d'", os.Geteuid()), environ: []string{"HOME=/h"},
			get: "present @note=$HOME", want: "Notes: /h\n",
		},
		{
			name: "a file of the project",
			vars: "{from: {type: file}}", declared: "from: types/thing/thing.sh",
			get:  `absent "@note=$SETTLE_PROP_from,$SETTLE_WRITTEN_from"`,
			want: "Notes: DIR/types/thing/thing.sh,types/thing/thing.sh",
		},
		{
			name:   "a plan passes on earlier changes",
			others: "b: {}", get: "absent @leaves=$name @note=$name:${SETTLE_AHEAD-unset}", ask: plan,
			want: "Notes: a:unset | Notes: b:a",
		},
	})
}

func TestWaitsNamesAnObject(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.load()
		_, err := f.loaded[0].Spec.Check(f.t.Context(), plan)
		waiting, _ := errors.AsType[model.WaitError](err)
		f.note("Object", waiting.Objects, nil)
	}, []row{
		{name: "a user", get: "say '@waits=user ana'", want: "Kind: user | Name: ana"},
		{name: "a bare path with a space", get: "say '@waits=/srv//my shop'", want: "Kind: path | Name: /srv/my shop"},
		{name: "an executable by its path", get: "say '@waits=program /opt/x'", want: "Kind: path | Name: /opt/x"},
	})
}
