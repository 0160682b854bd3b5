//go:build linux

package contract_test

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// indexedProject is a script that writes a checkout with two branches. src/0 is so large that settle uses git's index for the
// other files. git stores several contents of src/b, and several of src/c, as one object. The filter is named lfs,
// because settle uses no index if another filter is configured.
const indexedProject = `git init -q -b one; git config user.name a; git config user.email a@example.org
git config filter.lfs.clean 'tr 2 1'; printf 'src/b filter=lfs\nsrc/c text\n' >.gitattributes
mkdir src; head -c 1048576 /dev/zero >src/0; for name in a b c; do printf '1\r\n\n' >src/$name; done
echo 'tasks: {build: {command: touch ../ran, inputs: "src/**"}}' >settle.yaml
git add -A; git commit -qm one; git checkout -qb two; printf '2\r\n\n' >src/a; git commit -qam two; : >../built`

// buildIfInputsDiffer is a script that fails unless the task runs exactly if its inputs differ from those of its last run. It
// touches src/0, because settle does not count a file with an unchanged stamp towards the use of the index.
const buildIfInputsDiffer = `rm -f ../ran; touch src/0; settle task build; sha256sum src/* >../now
if cmp -s ../now ../built; then test ! -e ../ran; else test -e ../ran; fi; mv ../now ../built`

// TestACommandRunsExactlyIfItsInputsInGitDiffer edits, stages, checks out and stashes files at random. Most edits keep the size.
func TestACommandRunsExactlyIfItsInputsInGitDiffer(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	for seed := range tier.Choose[uint64](2, 8) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			h := &buildHistory{t: t, dir: t.TempDir(), random: rand.New(rand.NewPCG(2, seed))}
			h.mustRun("mkdir project")
			h.dir = filepath.Join(h.dir, "project")
			const ownConfig = "export GIT_CONFIG_NOSYSTEM=1\n" // the system may configure the real LFS
			h.mustRun(ownConfig + indexedProject)
			for range tier.Choose(25, 150) {
				h.mustRun(ownConfig + h.chooseEdit() + "\n" + h.chooseGitCommand() + "\n" + buildIfInputsDiffer)
			}
		})
	}
}

func (h *buildHistory) chooseSource() string { return h.choose("src/a", "src/b", "src/c") }

// chooseEdit returns a script that changes the content or the times of a source, or nothing.
func (h *buildHistory) chooseEdit() string {
	source := h.chooseSource()
	write := fmt.Sprintf("printf '%s' >%s", h.choose(`1\r\n\n`, `2\r\n\n`, `1\n\r\n`, `1\n\n`), source)
	const hiddenFromGit = `sed -i y/12/21/ src/b || :` // the filter turns both contents into one object
	return h.choose(write, write, write+"; touch -t 200101010000 "+source, hiddenFromGit, "touch src/*", "rm -f "+source, ":")
}

// chooseGitCommand returns a script that runs git. git may refuse, as with an empty stash, or leave a conflict.
func (h *buildHistory) chooseGitCommand() string {
	source := h.chooseSource()
	command := h.choose(
		"git add -A", "git add -A", "git add "+source, "git status -s", "git commit -qam next", "git reset -q", "git reset -q --hard",
		"git checkout -q "+h.choose("one", "two"), "git checkout -qf "+h.choose("one", "two"), "git checkout -q "+h.choose("one ", "two ")+source,
		"git stash -q", "git stash -q --keep-index", "git stash pop -q", "git stash pop -q",
		"git update-index "+h.choose("--assume-unchanged ", "--no-assume-unchanged ", "--skip-worktree ", "--no-skip-worktree ")+source,
		"git update-index --index-version "+h.choose("2", "4"),
	)
	return command + " || :; " + h.choose(":", "git status -s", "git status -s; git add -A || :")
}
