package checkout

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/settle-cm/settle/providers/inputs"
)

// indexFunctions are for the scripts of an indexCase. The large file comes first, so that settle uses the index for f.
// tick waits until a new file gets a later time. renew gives f new times that git records, as in a fresh checkout. lossy
// names its filter lfs, because settle uses no index if another filter is configured.
const indexFunctions = `
	tick() { touch ~/before; until touch ~/after; [ "$(find ~/after -newer ~/before)" ]; do :; done; }
	fill() { head -c 1048576 /dev/zero >big; printf "${1:-x\n}" >f; touch -t 200101010000 big f; }
	save() { tick; git add -A; git commit -qm files; }
	new() { git init -q; fill "$@"; save; }
	renew() { touch -t 200201010000 big f; tick; git update-index -q --refresh || :; }
	again() { rm f; git checkout -q f; renew; }
	lossy() { git config filter.lfs.clean 'tr y x'; echo 'f filter=lfs' >"$1"; }
`

// indexCase runs setUp before the first search for inputs, and change before the second. Both start in the directory work.
type indexCase struct {
	name, setUp, change string
	want                outcome
}

// outcome is what the second search does with the file f.
type outcome string

const (
	skipped outcome = "is not opened"
	read    outcome = "is read, and unchanged"
	changed outcome = "has changed"
)

var indexCases = []indexCase{
	{"new times that git has recorded", "new", "renew", skipped},
	{"a clone", "new", "mv ../work ../old; git clone -q ../old ../work; cd ../work; renew", skipped},
	{"a file that was committed after the first run", "git init -q; fill; git add big f; echo y >f", "save; renew", skipped},
	{"a directory below the top", "git init -q ..; fill; git add .", "renew", skipped},
	{"new times that git has not seen", "new", "touch big f", read},
	{"an untracked file", "new; git rm -q --cached f", "renew", read},
	{"no repository", "fill", "touch big f", read},
	{"a staged edit", "new", "echo y >f; git add f; renew", changed},
	{"an edit within the index's second", "new", "renew; echo y >f; touch -t 200201010000 f", changed},
	{"such an edit before the index is written again", "new", "touch big f; git add .; echo y >f; tick; git add big; touch .git/index", changed},
	{"a file that is as young as the index", "new", "renew; touch -r f .git/index", read},
	{"an edit that git misses", "new; git config core.trustctime false", "renew; echo y >f; renew", changed},
	{"assume-unchanged", "new", "renew; git update-index --assume-unchanged f", read},
	{"an edit with assume-unchanged", "new; git update-index --assume-unchanged f", "echo y >f; renew", changed},
	{"skip-worktree", "new", "renew; git update-index --skip-worktree f", read},
	{"an edit with skip-worktree", "new; git update-index --skip-worktree f", "echo y >f; renew", changed},
	{"intent-to-add", "new", "git rm -q --cached f; git add -N f; renew", read},
	{"entries without metadata", "new", "renew; git read-tree HEAD", read},
	{"a conflict", "new; git branch b; echo y >f; save; git checkout -q b; echo z >f; save", "! git merge -q -; renew", changed},
	{"a symlink", "git init -q; fill; mv f ../target; ln -s ../target f; save", "echo y >../target; renew", changed},

	{"text=auto without carriage returns", "echo '* text=auto' >.gitattributes; new", "renew", skipped},
	{"carriage returns that git keeps", `new 'x\r\ny\n'`, "renew", skipped},
	{"autocrlf", "new", "git config core.autocrlf true; again", changed},
	{"autocrlf is turned off", "new; git config core.autocrlf true; again", "git config core.autocrlf false; again", changed},
	{"eol", "new", "echo 'f eol=crlf' >.gitattributes; again", changed},
	{"a moved carriage return", `echo 'f text' >.gitattributes; new 'x\r\ny\n'`, `printf 'x\ny\r\n' >f; renew`, changed},

	{"a filter", "new", "lossy .gitattributes; save; echo y >f; renew", changed},
	{"a filter for other files", "new; echo '*.png filter=lfs' >.gitattributes; save", "renew", skipped},
	{"a configured filter other than LFS", "new; git config filter.own.smudge cat", "renew", read},
	{"a filter in an untracked file", "new", "lossy .gitattributes; echo y >f; renew", changed},
	{"a filter in a macro", "new", `lossy .gitattributes; printf '[attr]m filter=lfs\nf m\n' >.gitattributes; echo y >f; renew`, changed},
	{"info/attributes", "new", "mkdir -p .git/info; lossy .git/info/attributes; echo y >f; renew", changed},
	{"the global attributes", "new", "mkdir -p ~/.config/git; lossy ~/.config/git/attributes; echo y >f; renew", changed},
	{"attributes in the system's configuration", "new", "git config --system core.attributesFile ~/a; lossy ~/a; echo y >f; renew", changed},
	{"ident", `new "\$Id: $(printf %040d 0) \$\n"`, "renew; echo 'f ident' >.gitattributes; rm f; git checkout -q f; tick; touch .git/index", changed},
	{"working-tree-encoding", "new", "echo 'f working-tree-encoding=IBM037' >.gitattributes; again", changed},
	{"LFS", "git init -q; git lfs install --local; git lfs track f; fill; save", "again", read},
	{"LFS replaces a pointer", "git init -q; git lfs install --local; git lfs track f; fill; save; GIT_LFS_SKIP_SMUDGE=1 again", "again", changed},

	{"a linked work tree", "mkdir ../main; cd ../main; new; git worktree add -q ../work", "renew", skipped},
	{"an edit in a linked work tree", "mkdir ../main; cd ../main; new; git worktree add -q ../work", "echo y >f; git add f; renew", changed},
	{"a submodule", "new; cd ..; git init -q; git submodule -q add ./work work; git submodule -q absorbgitdirs; test -f work/.git", "renew", skipped},
	{"version 4", `mkdir d; touch "d/$(printf %0200d 0)" d/a; new; git update-index --index-version 4`, "renew", skipped},
	{"an edit with version 4", "new; git update-index --index-version 4", "echo y >f; git add f; renew", changed},
	{"version 3", "touch c; new; git update-index --skip-worktree c", "renew", skipped},
	{"a split index", "new; git update-index --split-index", "renew", read},
	{"an edit with a split index", "new; git update-index --split-index", "echo y >f; git add f; renew", changed},
	{"a sparse index", "mkdir d; touch d/a; new; git sparse-checkout set --cone --sparse-index e; grep -q sdir .git/index", "renew", skipped},
	{"SHA-256", "git init -q --object-format=sha256; fill; save", "renew", skipped},
	{"an edit with SHA-256", "git init -q --object-format=sha256; fill; save", "echo y >f; git add f; renew", changed},
	{"SHA-256 in a linked work tree", "mkdir ../main; cd ../main; git init -q --object-format=sha256; fill; save; git worktree add -q ../work", "renew", skipped},
	{"a truncated index", "new", "renew; truncate -s -9 .git/index", read},
	{"a configuration that git refuses", "new", "renew; echo [ >>.git/config", read},
}

func TestGitsIndexIdentifiesOnlyUnchangedInputs(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	for _, pair := range os.Environ() { // a hook may have started the test
		if name, _, _ := strings.Cut(pair, "="); strings.HasPrefix(name, "GIT_") || name == "XDG_CONFIG_HOME" {
			t.Setenv(name, "")
			_ = os.Unsetenv(name) // Setenv has accepted the name
		}
	}
	for _, role := range []string{"AUTHOR", "COMMITTER"} {
		t.Setenv("GIT_"+role+"_NAME", "ana")
		t.Setenv("GIT_"+role+"_EMAIL", "ana@example.net")
	}
	for _, c := range indexCases {
		t.Run(c.name, func(t *testing.T) {
			if _, err := exec.LookPath("git-lfs"); err != nil && strings.Contains(c.setUp, "git lfs") {
				t.Skip("git-lfs is not installed")
			}
			home, work := t.TempDir(), filepath.Join(t.TempDir(), "work")
			t.Setenv("HOME", home)
			t.Setenv("GIT_CONFIG_SYSTEM", home+"/system")
			runIndexScript(t, work, c.setUp)
			_, stored := findInputs(t, work, nil)
			runIndexScript(t, work, c.change)
			wasOpened := watchOpens(t, work+"/f")
			found, _ := findInputs(t, work, stored)
			got := skipped
			if found.Sum != found.Compared {
				got = changed
			} else if wasOpened() {
				got = read
			}
			if got != c.want {
				t.Errorf("f %s; want: f %s", got, c.want)
			}
		})
	}
}

func runIndexScript(t *testing.T, dir, script string) {
	t.Helper()
	if out, err := exec.Command("sh", "-euc", indexFunctions+`mkdir -p "$0"; cd "$0"; `+script, dir).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
}

// findInputs searches like a run that has loaded the cache stored. It also returns the cache for the next run.
func findInputs(t *testing.T, dir string, stored []byte) (inputs.Found, []byte) {
	t.Helper()
	m := &inputs.Memory{Load: func() []byte { return stored }, ListUnfiltered: ListUnfiltered}
	found, err := m.Find(t.Context(), inputs.Query{ID: "exec#a", Dir: dir, Patterns: []string{"big", "f"}, Key: []byte("key")})
	if err != nil {
		t.Fatal(err)
	}
	found.Remember()
	return found, m.Encode(map[string]bool{"exec#a": true})
}

// watchOpens returns a function that reports whether a process has opened the file since this call.
func watchOpens(t *testing.T, path string) func() bool {
	t.Helper()
	fd, err := syscall.InotifyInit1(syscall.IN_NONBLOCK | syscall.IN_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Close(fd) })
	if _, err := syscall.InotifyAddWatch(fd, path, syscall.IN_OPEN); err != nil {
		t.Fatal(err)
	}
	return func() bool {
		n, _ := syscall.Read(fd, make([]byte, 1024)) // fails without an event
		return n > 0
	}
}
