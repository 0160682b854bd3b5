//go:build unix

package hostile

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// secretPlace is a kind of place for a secret. In its resource, SECRET stands for the variable with the place's name.
type secretPlace struct{ name, resource string }

var secretPlaces = []secretPlace{
	{"word", `exec: [word: {command: [echo, "SECRET"], undo: skip}]`},
	{"text", `exec: [text: {provider: shell, command: "echo SECRET; echo SECRET >&2", logoutput: true, undo: skip}]`},
	{"environment", `exec: [environment: {command: printenv P, environment: {P: "SECRET"}, undo: printenv P}]`},
	{"undo", `exec: [undo: {command: "true", undo: "echo SECRET"}]`},
	{"again", `exec: [again: {command: "echo SECRET", subscribe: "file#version", refreshonly: true, undo: again}]`},
	{"guard", `exec: [guard: {command: "true", onlyif: "echo SECRET", unless: "ls SECRET", undo: skip}]`},
	{"inputs", `exec: [inputs: {command: "echo SECRET", inputs: template.txt, undo: skip}]`},
	{"failure", `exec: [failure: {command: "ls SECRET", ignore_failure: true, undo: skip}]`},
	{"closer", `exec: [opener: {command: "true", undo: skip}, step: {command: "true", require: "exec#opener", undo: skip},
      closer: {command: "echo SECRET", closes: "exec#opener"}]`},
	{"description", `exec: [description: {command: "true", description: "uses SECRET", undo: skip}]`},
	{"content", `file: [content: {path: ../live/content, content: "a\nSECRET\n"}]`},
	{"template", `file: [template: {path: ../live/template, template: template.txt}]`},
	{"jinja", `file: [jinja: {path: ../live/jinja, jinja: template.j2}]`},
	{"backup", `file: [backup: {path: ../live/backup, content: "SECRET", backup: true}]`},
	{"foreign", `file: [foreign: {path: ../live/foreign, content: "SECRET", mode: "0600"}]`},
	{"validate", `file: [validate: {path: ../live/validate, content: "${var.version}", validate: "echo SECRET %"}]`},
	{"line", `line: [line: {path: ../live/lines, line: "password=SECRET", match: "^password="}]`},
	{"block", `block: [block: {path: ../live/blocks, content: "SECRET"}]`},
	{"fact", `file: [fact: {path: ../live/fact, content: "${host.answer}"}]`},
	{"check", `exec: [check: {command: "true", undo: skip}]`},
	{"inherited", `exec: [inherited: {command: printenv LOGIN, undo: printenv LOGIN}]`},
	{"guessed", `exec: [guessed: {command: printenv NPM_TOKEN, logoutput: true, undo: skip}]`},
	{"given", `exec: [given: {command: "echo ${var.api_token}", logoutput: true, undo: "echo ${var.api_token}"}]`},
	{"inserted", `file: [inserted: {path: ../live/inserted, content: "${env.DEPLOY_TOKEN}"}]`},
	{"probable", `exec: [probable: {command: "echo ${env.DB_PASS}", logoutput: true, undo: "echo ${env.DB_PASS}"}]`},
	{"default", `exec: [default: {command: "echo ${var.signing}", logoutput: true, undo: "echo ${var.signing}"}]`},
	{"dotenv", `exec: [dotenv: {command: "printenv FILED_TOKEN FILED_KEY", logoutput: true, undo: "echo ${env.FILED_TOKEN} ${env.FILED_KEY}"}]`},
	{"values", `exec: [values: {command: "echo ${var.db_password} ${var.db_pwd}", logoutput: true, undo: "echo ${var.db_password} ${var.db_pwd}"}]`},
	{"address", `exec: [address: {command: "echo ${env.DATABASE_URL}", logoutput: true, undo: printenv DATABASE_URL}]`},
	{"own", `exec: [own: {command: "echo Zqownx0Kw7-key", environment: {API_KEY: Zqownx0Kw7-key}, undo: skip}]`},
	{"stdin", `exec: [stdin: {command: cat, stdin: "SECRET", logoutput: true, undo: skip}]`},
	{"mask", `exec: [mask: {command: cat mask.txt, logoutput: true, undo: skip}]`},
	{"sensitive", `exec: [sensitive: {command: cat hidden.txt none, sensitive: true, ignore_failure: true, undo: skip}]`},
	{"unlogged", `exec: [unlogged: {command: cat hidden.txt none, logoutput: false, ignore_failure: true, undo: skip}]`},
	{"url", `exec: ["echo https://ana:ZqurlxKw7@example.net/a": {undo: skip}]`},
}

// secretManifest is completed by the variables and the resources of the places. The last command kills settle if ../kill
// exists, and the check fails if the version is "broken".
const secretManifest = `name: places
secrets: [LOGIN]
dotenv: .env
vars_from: values.yaml
defaults:
  exec: {environment: {VERSION: "${var.version}"}}
facts:
  answer: {command: "expr length ${var.fact}"}
checks:
  site:
    provider: shell
    command: "echo ${var.check}; printenv P; ! grep broken ../live/version"
    environment: {P: "${var.check}"}
    patience: 0
vars:
  version: {required: true}
  api_token: ""
  db_password: ""
  db_pwd: ""
  signing: ${env.SIGNING_KEY}
%s
resources:
  - file: [version: {path: ../live/version, content: "${var.version}"}]
%s
  - exec: [last: {provider: shell, command: "if rm ../kill; then kill -KILL $PPID; fi", undo: skip}]
`

// secretMarker matches the start of every secret of this test. Its middle is the name of the place.
var secretMarker = regexp.MustCompile(`Zq[a-z]+x\d*Kw7`)

var base64Run = regexp.MustCompile(`[A-Za-z0-9+/_-]{12,}`)

// findSecret returns the first secret in text, or "". It also searches up to depth layers of base64, at each offset.
func findSecret(text string, depth int) string {
	if found := secretMarker.FindString(text); found != "" || depth == 0 {
		return found
	}
	for _, run := range base64Run.FindAllString(text, -1) {
		run = strings.NewReplacer("-", "+", "_", "/").Replace(run)
		for offset := range 4 {
			decoded, _ := base64.RawStdEncoding.DecodeString(run[offset:]) // after an error, it returns the bytes so far
			if found := findSecret(string(decoded), depth-1); found != "" {
				return found
			}
		}
	}
	return ""
}

func TestFindSecret(t *testing.T) {
	t.Parallel()
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	for _, prefix := range []string{"", "P", "P=", "PW="} {
		if text := "x" + encode(`{"a":"`+encode(prefix+"Zqwordx1Kw7")+`"}`); findSecret(text, 2) != "Zqwordx1Kw7" {
			t.Errorf("no secret is found in %s", text)
		}
	}
}

// TestNoSecretLeavesTheMachine puts a secret into each kind of place, and plays random applies, rotations, rollbacks, kills
// and undos. No log, report, saved plan or travelling state may contain a secret, and each rollback has to restore the
// previous secret of a file.
func TestNoSecretLeavesTheMachine(t *testing.T) {
	t.Parallel()
	states := []struct{ dir, variables string }{
		{"project/.settle-state", "CI=true GITLAB_CI=true"},
		{"cache", "CI=true"},
		{"cache", "CI=true GITHUB_ACTIONS=true GITHUB_RUN_ID=7"},
		{"project/state", ""},
	}
	for seed := range tier.Choose[uint64](1, 4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			h := &secretHistory{t: t, dir: t.TempDir(), random: rand.New(rand.NewPCG(seed, 5)), isSearched: map[string]bool{}}
			state := states[seed]
			h.state, h.variables = filepath.Join(h.dir, state.dir), strings.Fields(state.variables)
			h.prepare()
			h.deploy()
			if _, err := os.Stat(filepath.Join(h.state, "places/journal")); err != nil {
				t.Fatal(err)
			}
			events := []func(){h.deploy, h.rollBack, h.kill, h.undo, h.applyPlan, h.dropPlace}
			for range tier.Choose(1, 2) {
				for _, n := range h.random.Perm(len(events)) {
					events[n]()
					h.inspect()
				}
			}
		})
	}
}

// secretHistory is a project beside its managed files in live, its reports in out, and the user's home.
type secretHistory struct {
	t          *testing.T
	dir, state string
	variables  []string
	random     *rand.Rand
	places     []secretPlace
	isSearched map[string]bool // by text, because most files do not change between two calls
	release    int             // the number in the present secrets
	output     string          // of the last call
}

func (h *secretHistory) choose(texts ...string) string { return texts[h.random.IntN(len(texts))] }

func (h *secretHistory) write(path, text string) {
	path = filepath.Join(h.dir, path)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		h.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		h.t.Fatal(err)
	}
}

// secret returns the present secret of a place. Its end needs quotes or escapes in most formats.
func (h *secretHistory) secret(place string) string {
	return fmt.Sprintf("Zq%sx%dKw7%s", place, h.release, []string{"", `'&"`, " <$x>", `\é%`}[h.release%4])
}

func (h *secretHistory) prepare() {
	h.write("project/template.txt", "key ${var.template}\n")
	h.write("project/template.j2", "key {{ jinja }}\n")
	h.write("project/mask.txt", "::add-mask::Zqmaskx0Kw7\nZqmaskx0Kw7\n")
	h.write("project/hidden.txt", "Zqhiddenx0Kw7\n")
	h.write("live/foreign", "written by hand\n")
	for _, path := range []string{"live/lines", "live/blocks"} {
		h.write(path, "user=ana\n")
		if err := os.Chmod(filepath.Join(h.dir, path), 0o600); err != nil {
			h.t.Fatal(err)
		}
	}
	h.write("out/.keep", "")
	h.places = slices.Clone(secretPlaces)
	h.random.Shuffle(len(h.places), func(i, j int) { h.places[i], h.places[j] = h.places[j], h.places[i] })
	h.writeManifest()
}

func (h *secretHistory) writeManifest() {
	var variables, resources []string
	for _, place := range secretPlaces {
		variables = append(variables, "  "+place.name+": {secret: true, required: true}")
	}
	for _, place := range h.places {
		resources = append(resources, "  - "+strings.ReplaceAll(place.resource, "SECRET", "${var."+place.name+"}"))
	}
	h.write("project/settle.yaml", fmt.Sprintf(secretManifest, strings.Join(variables, "\n"), strings.Join(resources, "\n")))
}

// run starts settle with the present secrets, searches everything that it has written, and returns its exit code.
func (h *secretHistory) run(arguments string) int {
	h.t.Helper()
	cmd := exec.CommandContext(h.t.Context(), "settle", strings.Fields(arguments)...)
	cmd.Dir = filepath.Join(h.dir, "project")
	cmd.Env = append(os.Environ(), "HOME="+filepath.Join(h.dir, "home"), "XDG_STATE_HOME="+filepath.Join(h.dir, "home/state"),
		"SETTLE_STATE_DIR="+h.state, "SETTLE_VAR_version="+fmt.Sprint(h.release), "LOGIN="+h.secret("inherited"),
		"NPM_TOKEN="+fmt.Sprintf("Zqguessedx%dKw7", h.release))
	cmd.Env = slices.Concat(cmd.Env, h.variables, h.giveUndeclared())
	takesFlags := slices.Contains([]string{"apply", "plan"}, cmd.Args[1]) && !strings.Contains(arguments, "--plan")
	for _, place := range secretPlaces {
		if value := place.name + "=" + h.secret(place.name); takesFlags && h.random.IntN(3) == 0 {
			cmd.Args = append(cmd.Args, "--var", value)
		} else {
			cmd.Env = append(cmd.Env, "SETTLE_VAR_"+value)
		}
	}
	h.giveToken(cmd, takesFlags)
	out, _ := cmd.CombinedOutput() // the caller tests the exit code
	h.t.Logf("$ settle %s", arguments)
	h.output = maskCommand.ReplaceAllString(string(out), "")
	h.search("the output", h.output)
	h.searchFiles(h.state)
	h.searchFiles(filepath.Join(h.dir, "out"))
	return cmd.ProcessState.ExitCode()
}

// maskCommand matches a line that sends a secret to GitHub's runner, which omits the line from its log.
var maskCommand = regexp.MustCompile(`(?m)^::add-mask::.*$`)

// giveUndeclared writes the files with the secrets that only their names reveal, and returns such environment variables.
func (h *secretHistory) giveUndeclared() []string {
	fill := func(text string) string { return strings.ReplaceAll(text, "#", fmt.Sprint(h.release)) }
	h.write("project/.env", fill("FILED_TOKEN=Zqdotenvx#Kw7\nFILED_KEY=Zqdotenvkeyx#Kw7\n"))
	h.write("project/values.yaml", fill("db_password: Zqvaluesx#Kw7\ndb_pwd: Zqvaluespwdx#Kw7\n"))
	return strings.Fields(fill("DEPLOY_TOKEN=Zqinsertedx#Kw7 DB_PASS=Zqprobablex#Kw7 SIGNING_KEY=Zqdefaultx#Kw7 " +
		"DATABASE_URL=postgres://app:Zqaddressx#Kw7@db/shop"))
}

// giveToken sets api_token, which is not declared as a secret. Only plan and apply get it, so undo cannot guess it.
func (h *secretHistory) giveToken(cmd *exec.Cmd, takesFlags bool) {
	token := fmt.Sprintf("Zqgivenx%dKw7", h.release)
	switch {
	case takesFlags && h.random.IntN(2) == 0:
		cmd.Args = append(cmd.Args, "--var", "api_token="+token)
	case takesFlags:
		h.write("token.yaml", "api_token: "+token)
		cmd.Args = append(cmd.Args, "--var-file", "../token.yaml")
	case slices.Contains(cmd.Args, "--plan"):
		cmd.Env = append(cmd.Env, "SETTLE_VAR_api_token="+token)
	}
}

func (h *secretHistory) expect(code int, arguments string) {
	h.t.Helper()
	if got := h.run(arguments); got != code {
		h.t.Fatalf("settle %s exits %d, want %d:\n%s", arguments, got, code, h.output)
	}
}

func (h *secretHistory) search(name, text string) {
	h.t.Helper()
	if h.isSearched[text] {
		return
	}
	h.isSearched[text] = true
	if found := findSecret(text, 2); found != "" {
		h.t.Fatalf("%s contains %s; the output is:\n%s", name, found, h.output)
	}
}

func (h *secretHistory) searchFiles(root string) {
	h.t.Helper()
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		text, err := os.ReadFile(path)
		h.search(path, path+"\n"+string(text))
		return err
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // the first plan has no state yet
		h.t.Fatal(err)
	}
}

// expectLive fails unless a managed file has the secret of a release. It shows that the secrets are in use.
func (h *secretHistory) expectLive(release int) {
	h.t.Helper()
	text, err := os.ReadFile(filepath.Join(h.dir, "live/content"))
	if want := fmt.Sprintf("Zqcontentx%dKw7", release); !strings.Contains(string(text), want) {
		h.t.Fatalf("the file has %q (%v), want %s", text, err, want)
	}
}

// apply returns the arguments of an apply that writes every report, and prints in a random format.
func (h *secretHistory) apply() string {
	arguments := "apply --again " + h.choose("-v", "--stream", "-o json", "-o jsonl", "-v --prune")
	for _, format := range []string{"html", "json", "jsonl", "junit", "markdown", "metrics"} {
		arguments += " --report " + format + "=../out/" + format
	}
	return arguments
}

func (h *secretHistory) deploy() {
	h.release++
	h.expect(0, "plan -v -o "+h.choose("text", "json", "jsonl"))
	h.expect(0, h.apply())
	h.expectLive(h.release)
}

func (h *secretHistory) applyPlan() {
	h.release++
	h.expect(0, "plan --again --out ../out/plan.json")
	h.expect(0, "apply --plan ../out/plan.json")
	h.expectLive(h.release)
}

func (h *secretHistory) rollBack() {
	h.deploy()
	h.release++
	h.expect(1, h.apply()+" --var version=broken")
	h.expectLive(h.release - 1)
}

// kill ends an apply of a broken release before its check. The next apply has to roll it back.
func (h *secretHistory) kill() {
	h.deploy()
	h.release++
	h.write("kill", "")
	h.expect(-1, h.apply()+" --var version=broken")
	h.expect(1, h.apply()+" --var version=broken")
	h.expectLive(h.release - 1)
}

// taskPlaces are the places whose commands the test also runs as tasks.
var taskPlaces = []string{"word", "guessed", "mask", "unlogged"}

func (h *secretHistory) undo() {
	h.deploy()
	h.expect(0, "task --force "+strings.Join(taskPlaces, " "))
	h.deploy()
	h.expect(0, "undo --dry-run -v")
	h.expect(0, "undo --yes -o "+h.choose("text", "json"))
	h.expectLive(h.release - 1)
}

// dropPlace removes a resource from the manifest, so that a later apply may prune it.
func (h *secretHistory) dropPlace() {
	if n := h.random.IntN(len(h.places)); h.places[n].name != "content" && !slices.Contains(taskPlaces, h.places[n].name) {
		h.places = slices.Delete(h.places, n, n+1)
	}
	h.writeManifest()
	h.deploy()
}

// inspect runs the commands that only read. Their exit codes depend on the last run.
func (h *secretHistory) inspect() {
	for _, command := range []string{"show -v", "history -v", "status", "check", "owed", "list", "validate"} {
		h.run(command + h.choose("", " -o json"))
	}
	h.run(h.choose("render", "graph --run last", "show -o html", "show -o markdown", "show -o junit", "restore"))
}
