//go:build linux

package contract_test

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/typetest"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/testdata/tier"
)

var histories = flag.Int("histories", tier.Choose(1, 12),
	"how many random sequences of manifests are undone; one for every twelve has accounts and units")

// historySetup adds files that a manifest may overwrite, or only give another mode.
const historySetup = foreignFiles + `
seq 20000 >root/large; echo m >root/private; chmod 600 root/private; grep -r "" root >loaded`

// Random edits of a manifest are applied, with failures and kills, and then undone one after the other. Each
// time the machine is as it was before that edit, except for what the report lists.
func TestUndoEndsAsTheEarlierMachine(t *testing.T) {
	for seed := range *histories {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			newHistory(newPlace(t, typetest.Case{Setup: historySetup}), seed).editAndUndo()
		})
	}
}

// In a machine, the edits have accounts and units too, and a disk can be full.
func TestUndoInAMachine(parent *testing.T) {
	parent.Parallel()
	for seed := range *histories / 12 {
		parent.Run(fmt.Sprint(seed), func(t *testing.T) {
			p := openPlace(t, parent, typetest.Case{Offline: true, Shares: "undo", Setup: historySetup + "\n" + machineSetup})
			p.Prepare()
			newHistory(p, seed).editAndUndo()
		})
	}
	for name, script := range fullDisks {
		parent.Run(name, func(t *testing.T) {
			p := openPlace(t, parent, typetest.Case{Offline: true, Shares: "undo"})
			p.write("settle.yaml", fillingManifest)
			p.script(smallDisk + script)
		})
	}
}

// fillingManifest has more files than a manifest has records, and a command that may fill the disk of the state.
const fillingManifest = `name: full
vars: {text: old}
checks: {site: {command: grep -qv broken f0, patience: 0}}
resources:
- file: ['f${each.value}': {for_each: [0,1,2,3,4,5,6,7,8,9,a,b,c,d,e,f,g,h,i,j,k,l], path: 'f${each.value}', content: '${var.text}'}]
- exec: [fill: {command: 'rm fills; head -c 3M /dev/zero >state/ballast; true', provider: shell, onlyif: test -e fills, undo: skip}]
`

const smallDisk = `fails() { if "$@"; then exit 1; fi; }
small() { mkdir -pm 700 state state/full $1; mount -t tmpfs -o size=2m,mode=700 small $1; trap "umount $1" EXIT; }
`

var fullDisks = map[string]string{
	"no room for a record": `small state/full/undo; settle apply --undo never; settle apply --var text=new
		fails head -c 3M /dev/zero >state/full/undo/0; fails settle apply --var text=newer; fails grep newer f?
		rm -f state/full/undo/0; settle undo --yes; fails grep -v old f?`,
	"a run fills the disk": `small state; settle apply; touch fills
		fails settle apply --var text=broken; fails settle apply --var text=broken
		rm state/ballast; fails settle apply --var text=broken; fails grep -v old f?`,
}

// history is a place whose manifest is edited.
type history struct {
	*place
	dice
	edits []edit
	runs  []string // that settle undo would have taken back at some time
}

// edit is one version of the manifest.
type edit struct {
	manifest    string
	before      map[string]string // the machine
	runs        int               // how many of history.runs are older
	isConverged bool
	wasKilled   bool
	isJoined    bool // it has taken the record of another manifest
}

func newHistory(p *place, seed int) *history {
	return &history{place: p, dice: dice{rand.New(rand.NewPCG(uint64(seed), 57))}}
}

func (h *history) editAndUndo() {
	for left := 2 + h.IntN(2); left > 0; left-- {
		h.applyEdit(left == 1)
	}
	for n, e := range slices.Backward(h.edits) {
		changed := h.listChangedFiles(e.before)
		h.compare(e.before, h.undoEdit(e, changed))
		if n > 0 && h.edits[n-1].isConverged {
			h.checkFormerIsConverged(n)
		}
		if n == len(h.edits)-1 && e.isConverged && !e.isJoined && len(changed) > 0 {
			h.write("settle.yaml", e.manifest)
			if held := h.settle(exit.Failed, "apply --prune"); held.Held == nil {
				h.t.Fatalf("the undone change is not held:\n%s", &h.Output)
			}
			h.compare(e.before, nil)
		}
	}
}

// applyEdit applies a new manifest. Only the last edit may end with a kill: the next run would take its record.
func (h *history) applyEdit(isLast bool) {
	e := edit{manifest: "name: random\n" + formatResources(h.chooseResources()), before: h.describe(), runs: len(h.runs)}
	if open, _ := filepath.Glob(h.Outside + "/state/random/undo/*.open"); len(open) > 0 { // a postponed refresh makes one run of both
		last := h.edits[len(h.edits)-1]
		h.edits, e.before, e.runs, e.wasKilled = h.edits[:len(h.edits)-1], last.before, last.runs, last.wasKilled
		e.isJoined = true
	}
	h.write("settle.yaml", e.manifest)
	h.Output.WriteString(e.manifest)
	isKilled := h.oneIn(2)
	if isKilled {
		e.wasKilled = true
		h.kill(fmt.Sprint("apply --prune --parallel ", 1+h.IntN(3)))
		h.runs = append(h.runs, h.findNextUndo())
	}
	switch {
	case isLast && isKilled && h.oneIn(2):
	case h.oneIn(4):
		h.applyAndFail(e.manifest, h.Rand)
	default:
		h.settle(exit.OK, "apply --prune")
		e.isConverged = true
	}
	h.edits, h.runs = append(h.edits, e), append(h.runs, h.findNextUndo())
}

// chooseResources adds modes, owners and foreign files to the resources of the tests of pruning.
func (h *history) chooseResources() []declaration {
	resources := randomResources(h.Rand)
	resources[0].properties += ", undo: again"
	for _, name := range []string{"large", "private"} {
		if h.oneIn(2) {
			resources = append(resources, declaration{"file", name, "path: root/" + name + h.pick("", `, content: "text\n"`) + ", notify: exec#reload"})
		}
	}
	for i := range resources {
		r := &resources[i]
		if r.kind != "file" || strings.Contains(r.properties, "target") || strings.Contains(r.properties, "recurse") {
			continue
		}
		r.properties += h.pick("", `, mode: "0750"`, `, mode: "0755"`)
		if os.Geteuid() == 0 {
			r.properties += h.pick("", "", ", group: daemon")
		}
	}
	if h.machine != nil {
		resources = append(resources, h.chooseAccountsAndUnits()...)
	}
	return resources
}

// machineSetup makes an account and a running unit that no manifest has created.
const machineSetup = `id old || useradd -G users -c Old -p secret-hash -e 2999-01-01 old
printf '[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/bin/sleep 1000\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/old.service
systemctl enable --now old`

const showMachine = `cat /etc/passwd /etc/shadow /etc/subuid | sort
awk -F: '{ print $1, $3; for (n = split($4, members, ","); n; n--) print $1, members[n] }' /etc/group | sort
grep -r "" /etc/systemd/system/*.service
for u in old one two; do systemctl show -p Id,ActiveState,UnitFileState $u; done
for u in one two; do tr '\0' ' ' </proc/$(systemctl show -P MainPID $u)/cmdline || true; done`

func (h *history) chooseAccountsAndUnits() []declaration {
	all := []declaration{
		{"group", "team", ""},
		{"user", "ana", "system: true, comment: " + h.pick("Ana", "Anna") + h.pick("", ", groups: [users]")},
		{"user", "old", h.pick("ensure: absent", "shell: /bin/bash", "comment: Older, groups: [staff]")},
		{"service", "old", "steady: 0, " + h.pick("ensure: stopped", "enable: false", "ensure: running, enable: true")},
	}
	all = slices.DeleteFunc(all, func(declaration) bool { return h.oneIn(3) })
	name := h.pick("one", "one", "two")
	unit := `[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/bin/sleep ` + h.pick("1000", "2000") + `\n[Install]\nWantedBy=multi-user.target\n`
	return append(all,
		declaration{"file", "unit " + name, fmt.Sprintf(`path: /etc/systemd/system/%s.service, content: "%s", notify: service#%[1]s`, name, unit)},
		declaration{"service", name, "steady: 0" + h.pick("", ", enable: true")})
}

// kill runs settle, and mostly kills it after one of its events.
func (h *history) kill(arguments string) {
	h.script(fmt.Sprintf(`echo 'killing %s'; rm -f events; mkfifo events; settle %[1]s -o jsonl >events & exec 3<events; n=%d
		while test $n -gt 0 && read -r event <&3; do n=$((n - 1)); done; kill -9 $! || true; wait $! || true`, arguments, 2+h.IntN(20)))
	h.awaitKilled()
}

// findNextUndo returns the run that settle undo would take back, or "".
func (h *history) findNextUndo() string {
	if plan := h.runUndo("--dry-run"); plan != nil {
		return plan.Run
	}
	return ""
}

// runUndo returns nil when no run is left. No step may fail. It also restores the access that needs --only.
func (h *history) runUndo(flags string) *model.UndoReport {
	out, _ := h.run("settle undo -o json " + flags + " >undo.json")
	var report model.Report
	text, err := os.ReadFile(filepath.Join(h.Outside, "undo.json"))
	if err == nil {
		err = json.Unmarshal(text, &report)
	}
	if _, earlier, followsHeldRun := strings.Cut(report.Error, "give --run "); followsHeldRun && report.Undo == nil {
		return h.runUndo(flags + " --run " + earlier)
	}
	if err != nil || report.Undo == nil && !strings.Contains(out+string(text), "no run is left") {
		h.t.Fatalf("settle undo %s: %v\n%s\n%s", flags, err, text, &h.Output)
	}
	for _, r := range report.Resources {
		if !strings.HasPrefix(flags, "--dry-run") {
			fmt.Fprintln(&h.Output, "undo", flags, r.ID, r.Status, r.Reason)
		}
		if r.Status == model.Failed {
			h.t.Errorf("settle undo %s fails for %s: %s\n%s", flags, r.ID, r.Reason, &h.Output)
		}
	}
	if strings.HasPrefix(flags, "--yes") && report.Undo != nil {
		h.restoreAccess(&report)
	}
	return report.Undo
}

// restoreAccess rolls back the changes that the undo in report has kept for --only.
func (h *history) restoreAccess(report *model.Report) {
	only := ""
	for _, s := range report.Undo.Stayed {
		if s.NeedsOnly {
			only += " --only '" + s.ID + "'"
		}
	}
	if only == "" {
		return
	}
	if h.findNextUndo() != report.Undo.Run { // an undo has finished with the run
		only += " --force"
	}
	h.runUndo("--yes --run " + report.Undo.Run + only)
}

// undoEdit undoes the runs of an edit, and returns what has stayed. An admin may have written to one of the changed files.
func (h *history) undoEdit(e edit, changed []string) (stayed []model.Stayed) {
	if len(changed) > 0 && h.oneIn(4) {
		h.script("echo by hand | tee -a " + h.pick(changed...))
	}
	if next := h.findNextUndo(); next != "" && !slices.Contains(h.runs[:e.runs], next) && h.oneIn(3) {
		h.kill("undo --yes")
		if plan := h.runUndo("--dry-run --force"); plan != nil && plan.Run == next && h.findNextUndo() != next { // it has ended, and left something
			h.runUndo("--yes --force")
		}
	}
	for next := h.findNextUndo(); next != "" && !slices.Contains(h.runs[:e.runs], next); next = h.findNextUndo() {
		report := h.runUndo("--yes")
		if slices.ContainsFunc(report.Stayed, func(s model.Stayed) bool { return s.NeedsForce }) {
			if _, code := h.run("grep -rq 'by hand' root"); code != 0 {
				h.t.Fatalf("nothing was edited by hand, but these need --force: %v\n%s", report.Stayed, &h.Output)
			}
			report = h.runUndo("--yes --force")
		}
		stayed = append(stayed, report.Stayed...)
	}
	return stayed
}

// describe returns each entry with its owner, the records of creation, and the accounts and units.
func (h *history) describe() map[string]string {
	all := map[string]string{}
	err := filepath.Walk(filepath.Join(h.Outside, "root"), func(path string, info os.FileInfo, err error) error {
		if err != nil {
			return err
		}
		var content []byte
		if info.Mode().IsRegular() {
			content, err = os.ReadFile(path)
		}
		target, _ := os.Readlink(path) // of links only
		owner, _ := info.Sys().(*syscall.Stat_t)
		all[strings.TrimPrefix(path, h.Outside+"/")] = fmt.Sprintf("%s %d:%d %s%.40q %x", info.Mode(), owner.Uid, owner.Gid, target, content, crc32.ChecksumIEEE(content))
		return err
	})
	state, stateErr := journal.Store{Dir: filepath.Join(h.Outside, "state"), Identity: "random"}.Read()
	if err := errors.Join(err, stateErr); err != nil {
		h.t.Fatal(err)
	}
	for _, c := range state.Memory().Creations {
		if !c.Found { // such a record lets settle remove nothing
			all[fmt.Sprint(strings.Replace(strings.TrimPrefix(c.Name, h.Dir+"/"), "alias", "root", 1), " is created: ", c.Kind, " ", c.Key().Part)] = ""
		}
	}
	if h.machine != nil {
		all["machine"], _ = h.machine.Run(h.t, "sh", "-c", showMachine)
	}
	return all
}

// listChangedFiles returns the regular files that are not as they were.
func (h *history) listChangedFiles(before map[string]string) (paths []string) {
	now := h.describe()
	for _, path := range slices.Sorted(maps.Keys(now)) {
		_, content, _ := strings.Cut(now[path], `"`)
		if strings.HasPrefix(now[path], "-") && !strings.HasSuffix(before[path], content) && !strings.HasSuffix(path, ".settle-new") {
			paths = append(paths, path)
		}
	}
	return paths
}

func (h *history) compare(before map[string]string, stayed []model.Stayed) {
	want, got := maps.Clone(before), h.describe()
	for _, s := range stayed {
		if path, ok := strings.CutPrefix(s.Object.Name, h.Dir+"/"); ok {
			h.t.Logf("%s has stayed: %s", path, s.Reason)
			isAbout := func(key, _ string) bool { return key == path || strings.HasPrefix(key, path+" ") }
			maps.DeleteFunc(want, isAbout)
			maps.DeleteFunc(got, isAbout)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		h.t.Fatalf("-before the edit +after its undo:\n%s\nstayed: %v\n%s", diff, stayed, &h.Output)
	}
}

// checkFormerIsConverged plans the manifest before edit n. A kill may have left a needless refresh.
func (h *history) checkFormerIsConverged(n int) {
	h.write("settle.yaml", h.edits[n-1].manifest)
	wasKilled := slices.ContainsFunc(h.edits[n:], func(e edit) bool { return e.wasKilled })
	for _, r := range h.settle(exit.OK, "plan --prune").Resources {
		if r.Status != model.Stable && (r.Status != model.WouldRefresh || !wasKilled) {
			h.t.Fatalf("the former manifest is not converged: %s %s\n%s", r.ID, r.Reason, &h.Output)
		}
	}
	h.checkLoaded()
}
