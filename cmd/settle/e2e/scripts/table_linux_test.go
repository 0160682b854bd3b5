package scripts

import (
	"flag"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/settletest"
	"github.com/settle-cm/settle/testdata/machine"
)

var asksAnsible = flag.Bool("ansible", false, "run the table of imported tasks with Ansible, and compare its answers with the record")

const (
	tableDir     = "../../../../testdata/import/table"
	recordPath   = tableDir + "/ansible.txtar"
	playsOfAPart = 60 // of one ansible-playbook, which uses one processor
	recordHead   = "What ansible-core 2.14 leaves behind for each row and target. The test writes this file.\n"
)

// tableRow is a task with the targets to which it is applied. testdata/README.md describes the keys.
type tableRow struct {
	Name     string
	Task     yaml.Node
	Silent   bool
	Before   string
	Targets  map[string]string
	Decision string
	Comment  string
	Apart    string
}

// tableRun is a row with one target. It has its own play, directory and account.
type tableRun struct {
	*tableRow
	target string
	number int
}

func (r tableRun) title() string { return r.Name + ": " + r.target }
func (r tableRun) id() string    { return fmt.Sprintf("r%03d", r.number) }

// uid is beyond the numbers that useradd chooses.
func (r tableRun) uid() string { return strconv.Itoa(61000 + r.number) }

func (r tableRun) fill(text string) string {
	return strings.NewReplacer("DIR", "/share/runs/"+r.id(), "NAME", r.id(), "NUMBER", r.uid()).Replace(text)
}

// An imported task leaves the same files and accounts as Ansible, fails where it fails, and notifies where it notifies.
func TestImportedTasksDoAsAnsible(t *testing.T) {
	t.Parallel()
	machine.Require(t)
	rows := readTable(t)
	runs := listRuns(rows)
	record := readRecord(t, runs)

	m := prepareTable(t, runs, "")
	if out, err := exec.Command("sh", "-c", `cp "$(command -v settle)" "$0"`, m.Share).CombinedOutput(); err != nil { // TestMain has built it
		t.Fatalf("copy settle: %v: %s", err, out)
	}
	m.Shell(t, "cd /share/site && ../settle import ansible --ansible 2.14 site.yml")
	manifest, resources, _ := strings.Cut(readText(t, filepath.Join(m.Share, "site/settle.yaml")), "\nresources:")
	plays := regexp.MustCompile(`play_\w+`).FindAllString(resources, -1)
	if len(plays) != len(runs) {
		t.Fatalf("want %d plays, got:%s", len(runs), resources)
	}
	applyRuns(t, m, runs, manifest, plays)
	results := describeRuns(t, m, runs)

	for _, row := range rows {
		t.Run(row.Name, func(t *testing.T) {
			differs := false
			for _, r := range runs {
				if r.tableRow != row {
					continue
				}
				imported := readText(t, filepath.Join(m.Share, "site/types", plays[r.number], "type.yaml"))
				if !checkImport(t, row, imported, manifest) {
					return
				}
				got := results[r.title()]
				want := record[r.title()]
				differs = differs || got != want
				if row.compared(got) != row.compared(want) {
					t.Errorf("%s\nAnsible:\n%ssettle:\n%s\n%s", r.target, want, got, readText(t, filepath.Join(m.Share, "logs", r.id())))
				}
			}
			if row.Apart != "" && !differs {
				t.Error("no target differs: delete apart")
			}
		})
	}
}

// checkImport checks the decision and the comment of a row. It reports whether the task was converted.
func checkImport(t *testing.T, row *tableRow, imported, manifest string) bool {
	t.Helper()
	_, question, isDecision := strings.Cut(imported, "- decision:")
	comments := regexp.MustCompile(`(?m)^ *#.*`).FindAllString(manifest+imported, -1)
	switch {
	case isDecision != (row.Decision != ""), !strings.Contains(question, row.Decision):
		t.Errorf("want the decision %q, got:\n%s", row.Decision, imported)
	case !strings.Contains(strings.Join(comments, "\n"), row.Comment):
		t.Errorf("want the comment %q, got:\n%s", row.Comment, imported)
	case row.Apart != "" && row.Comment == "":
		t.Error("a row that may differ needs a comment")
	}
	return !isDecision
}

// compared returns the lines of a result without what the comment of the row is about.
func (row *tableRow) compared(result string) string {
	if row.Apart == "" {
		return result
	}
	rest := regexp.MustCompile("(?m)"+row.Apart).ReplaceAllString(result, "")
	return strings.Join(strings.FieldsFunc(rest, func(r rune) bool { return r == '\n' }), "\n")
}

func readText(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func readTable(t *testing.T) (rows []*tableRow) {
	t.Helper()
	paths, _ := filepath.Glob(tableDir + "/*.yaml") // the pattern is well formed
	for _, path := range paths {
		var more []*tableRow
		decoder := yaml.NewDecoder(strings.NewReader(readText(t, path)))
		decoder.KnownFields(true)
		if err := decoder.Decode(&more); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		rows = append(rows, more...)
	}
	if len(rows) == 0 {
		t.Fatal("the table has no rows")
	}
	return rows
}

// listRuns returns a run for each target. A decision without targets gets one that is only imported.
func listRuns(rows []*tableRow) (runs []tableRun) {
	for _, row := range rows {
		targets := slices.Sorted(maps.Keys(row.Targets))
		if targets == nil {
			targets = []string{""}
		}
		for _, target := range targets {
			runs = append(runs, tableRun{row, target, len(runs)})
		}
	}
	return runs
}

// readRecord returns Ansible's results by the titles of the runs. With -ansible, it checks all of them. With -update, it adds
// the missing ones, and with both flags it writes all of them anew.
func readRecord(t *testing.T, runs []tableRun) map[string]string {
	t.Helper()
	record := map[string]string{}
	for _, file := range txtar.Parse([]byte(readText(t, recordPath))).Files {
		record[file.Name] = string(file.Data)
	}
	runs = slices.DeleteFunc(slices.Clone(runs), func(r tableRun) bool { return r.target == "" })
	asked := slices.DeleteFunc(slices.Clone(runs), func(r tableRun) bool {
		_, isRecorded := record[r.title()]
		return isRecorded && !*asksAnsible
	})
	if !*settletest.Update && !*asksAnsible && len(asked) > 0 {
		t.Fatalf("the record lacks %q: run the test with -update", asked[0].title())
	}
	for title, result := range askAnsible(t, asked) {
		if !*settletest.Update && result != record[title] {
			t.Errorf("%s\nthe record:\n%sAnsible:\n%s", title, record[title], result)
		}
		record[title] = result
	}
	if *settletest.Update {
		archive := &txtar.Archive{Comment: []byte(recordHead)}
		for _, r := range runs {
			archive.Files = append(archive.Files, txtar.File{Name: r.title(), Data: []byte(record[r.title()])})
		}
		if err := os.WriteFile(recordPath, txtar.Format(archive), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return record
}

// prepareTable boots a machine with the targets of some runs, and with a playbook that has a play for each.
func prepareTable(t *testing.T, runs []tableRun, keywords string) *machine.Machine {
	t.Helper()
	m := machine.Start(t)
	m.Install(t, "openssh-client")
	server := httptest.NewServer(http.FileServer(http.Dir(filepath.Join(m.Share, "www"))))
	t.Cleanup(server.Close)
	var playbook, targets strings.Builder
	for _, r := range runs {
		task, err := yaml.Marshal(map[string]*yaml.Node{r.Task.Content[0].Value: r.Task.Content[1]})
		if err != nil {
			t.Fatal(err)
		}
		if !r.Silent {
			task = append(task, "notify: note NAME\n"...)
		}
		playbook.WriteString(r.fill(fmt.Sprintf(playForm, keywords, strings.ReplaceAll(string(task), "\n", "\n      "))))
		targets.WriteString(r.fill("mkdir DIR\ncd DIR\n" + r.Before + "\n" + r.Targets[r.target] + "\n"))
	}
	m.Write(t, "site.yml", strings.ReplaceAll(playbook.String(), "URL", server.URL))
	script := m.Write(t, "prepare.sh", readText(t, tableDir+"/prepare.sh")+targets.String())
	m.Shell(t, "cd /share && mkdir site runs logs && mv site.yml site && cd site && sh -eu "+script)
	return m
}

// playForm takes more keywords of the play, and its task. The handler is raw, because that starts no Python.
const playForm = `- name: NAME
  hosts: localhost
  connection: local
  gather_facts: false
  %s
  tasks:
    - %s
  handlers:
    - {name: note NAME, raw: touch /share/logs/NAME.handler}
`

// askAnsible returns the results of some runs under Ansible. Two collections of Debian's package ansible have ini_file and authorized_key.
func askAnsible(t *testing.T, runs []tableRun) map[string]string {
	t.Helper()
	if len(runs) == 0 {
		return nil
	}
	m := prepareTable(t, runs, "ignore_errors: true")
	m.Install(t, "ansible-core")
	m.RequirePackages(t, "ansible")
	m.Shell(t, `mkdir -p /usr/share/ansible/collections && cd /usr/share/ansible/collections && apt-get -q download ansible
		dpkg-deb --fsys-tarfile ansible_*.deb | tar -x --strip-components=5 --wildcards '*/ansible_collections/ansible/posix/*' '*/ansible_collections/community/general/*'`)
	plays := strings.SplitAfter(readText(t, filepath.Join(m.Share, "site/site.yml")), ".handler}\n")[:len(runs)]
	script := "cd /share/site\nexport ANSIBLE_PIPELINING=1\n"
	for i, part := range slices.Collect(slices.Chunk(plays, playsOfAPart)) {
		name := fmt.Sprint("part", i)
		m.Write(t, "site/"+name+".yml", strings.Join(part, ""))
		script += fmt.Sprintf("ansible-playbook -i localhost, -e ansible_python_interpreter=python3 %[1]s.yml >%[1]s.log 2>&1 &\n", name)
	}
	// Machine.Run would end it after ten minutes.
	out, err := m.Command(t.Context(), "sh", "-c", script+"wait\ncat part*.log").CombinedOutput()
	if err != nil || strings.Count(string(out), "\nPLAY [") != len(runs) {
		t.Fatalf("ansible-playbook has not run all plays: %v\n%s", err, out)
	}
	for _, play := range strings.Split(string(out), "\nPLAY [")[1:] {
		if id, _, _ := strings.Cut(play, "]"); strings.Contains(play, "...ignoring") {
			m.Write(t, "logs/"+id+".failed", "")
			t.Log(play)
		}
	}
	return describeRuns(t, m, runs)
}

// applyRuns applies the plays that are no decision. Each has a manifest of its own, because a failure ends an apply.
func applyRuns(t *testing.T, m *machine.Machine, runs []tableRun, head string, plays []string) {
	t.Helper()
	script := "cd /share/site\n"
	for _, r := range runs {
		if r.Decision == "" {
			m.Write(t, "site/"+r.id()+".yaml", head+"\nresources: ["+plays[r.number]+": [main]]\n")
			script += r.fill("../settle apply --state-dir /tmp/NAME NAME.yaml >../logs/NAME 2>&1 || echo $? >../logs/NAME.failed\n")
		}
	}
	m.Shell(t, "sh "+m.Write(t, "apply.sh", script))
}
